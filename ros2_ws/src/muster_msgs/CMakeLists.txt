cmake_minimum_required(VERSION 3.20)
project(muster_msgs)

find_package(ament_cmake REQUIRED)
find_package(action_msgs REQUIRED)
find_package(builtin_interfaces REQUIRED)
find_package(rosidl_default_generators REQUIRED)

# For unity builds, each interface must come after the messages that it contains.
rosidl_generate_interfaces(${PROJECT_NAME}
  msg/Alert.msg
  msg/BodyLimits.msg
  msg/BuildingRequest.msg
  msg/BuildingState.msg
  msg/CostTerm.msg
  msg/Envelope.msg
  msg/EstopRequest.msg
  msg/EstopResponse.msg
  msg/Event.msg
  msg/Offer.msg
  msg/Refusal.msg
  msg/Explanation.msg
  msg/GroupStatus.msg
  msg/NamedTensor.msg
  msg/Quantity.msg
  msg/TalkStatus.msg
  msg/RobotStatus.msg
  msg/RobotSummary.msg
  msg/SeenPerson.msg
  msg/PeopleReading.msg
  msg/SensedObject.msg
  msg/SensedObjects.msg
  msg/SignedRequest.msg
  msg/Stop.msg
  msg/TaskRole.msg
  msg/TaskSpec.msg
  msg/Task.msg
  msg/TaskArray.msg
  msg/TaskRequest.msg
  msg/TaskResponse.msg
  msg/TeamStatus.msg
  msg/Tensor.msg
  msg/Position.msg
  msg/LoadEvent.msg
  msg/Load.msg
  msg/LoadArray.msg
  msg/StationValue.msg
  msg/Station.msg
  msg/StationArray.msg
  msg/Lane.msg
  msg/HelpRequest.msg
  msg/Acknowledgement.msg
  msg/Vehicle.msg
  msg/Controls.msg
  msg/Schedule.msg
  msg/SavedJob.msg
  msg/ScheduleArray.msg
  msg/Wait.msg
  msg/WaitArray.msg
  msg/RequestRefusal.msg
  msg/Remedy.msg
  msg/Incident.msg
  msg/IncidentArray.msg
  srv/ExplainTask.srv
  srv/Infer.srv
  srv/InferTensors.srv
  srv/InjectFailure.srv
  srv/OperateBody.srv
  action/ExecuteTask.action
  DEPENDENCIES action_msgs builtin_interfaces
)

if(CMAKE_UNITY_BUILD)
  # The generated type descriptions all define the same static names.
  get_target_property(descriptions ${PROJECT_NAME}__rosidl_generator_c SOURCES)
  list(FILTER descriptions INCLUDE REGEX "__description\\.c$")
  set_source_files_properties(${descriptions} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
endif()

ament_export_dependencies(rosidl_default_runtime)
ament_package()
