<?xml version="1.0" encoding="UTF-8"?>
<!-- Fast DDS in simulations: receive by UDP only. A process that is killed or frozen while it holds
     the lock of a shared-memory port blocks all that write to that port, for a second or more.
     The property turns off the type lookup of Fast DDS 3, whose one request can be lost. -->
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
  <!-- A datagram that is longer than the queue of a slow link is lost each time it is repeated.
       Task lists are therefore sent in parts, which are repeated singly. -->
  <data_writer profile_name="/team/tasks">
    <propertiesPolicy>
      <properties>
        <property><name>fastdds.max_message_size</name><value>4096</value></property>
      </properties>
    </propertiesPolicy>
  </data_writer>
  <data_writer profile_name="/team/task_changes">
    <propertiesPolicy>
      <properties>
        <property><name>fastdds.max_message_size</name><value>4096</value></property>
      </properties>
    </propertiesPolicy>
  </data_writer>
</profiles>
