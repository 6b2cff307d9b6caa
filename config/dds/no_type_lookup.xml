<?xml version="1.0" encoding="UTF-8"?>
<!-- Fast DDS 3: do not ask peers for the definitions of message types. That request is sent only
     once, and an endpoint that waits for the answer stays unmatched for good. -->
<profiles xmlns="http://www.eprosima.com">
  <participant profile_name="no_type_lookup" is_default_profile="true">
    <rtps>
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
