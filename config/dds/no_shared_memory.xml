<?xml version="1.0" encoding="UTF-8"?>
<!-- Fast DDS: receive by UDP only. A process that is killed or frozen while it holds the lock of a
     shared-memory port blocks all that write to that port, for a second or more.
     The property is explained in no_type_lookup.xml. -->
<profiles xmlns="http://www.eprosima.com">
  <participant profile_name="no_shared_memory" is_default_profile="true">
    <rtps>
      <defaultUnicastLocatorList>
        <locator><udpv4/></locator>
      </defaultUnicastLocatorList>
      <propertiesPolicy>
        <properties>
          <property><name>fastdds.type_propagation</name><value>disabled</value></property>
        </properties>
      </propertiesPolicy>
    </rtps>
  </participant>
</profiles>
