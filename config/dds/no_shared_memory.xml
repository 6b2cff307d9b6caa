<?xml version="1.0" encoding="UTF-8"?>
<!-- Fast DDS: receive by UDP only. A process that is killed or frozen while it holds the lock of a
     shared-memory port blocks all that write to that port, for a second or more. -->
<profiles xmlns="http://www.eprosima.com">
  <participant profile_name="no_shared_memory" is_default_profile="true">
    <rtps>
      <defaultUnicastLocatorList>
        <locator><udpv4/></locator>
      </defaultUnicastLocatorList>
    </rtps>
  </participant>
</profiles>
