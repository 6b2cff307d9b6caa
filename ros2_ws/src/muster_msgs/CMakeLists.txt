cmake_minimum_required(VERSION 3.20)
project(muster_msgs)

find_package(ament_cmake REQUIRED)
find_package(action_msgs REQUIRED)
find_package(builtin_interfaces REQUIRED)
find_package(rosidl_default_generators REQUIRED)

rosidl_generate_interfaces(${PROJECT_NAME}
  action/ExecuteTask.action
  msg/Alert.msg
  msg/BodyLimits.msg
  msg/BuildingRequest.msg
  msg/BuildingState.msg
  msg/CostTerm.msg
  msg/Envelope.msg
  msg/EstopRequest.msg
  msg/EstopResponse.msg
  msg/Event.msg
  msg/Explanation.msg
  msg/GroupStatus.msg
  msg/NamedTensor.msg
  msg/Offer.msg
  msg/Quantity.msg
  msg/Refusal.msg
  msg/RobotStatus.msg
  msg/RobotSummary.msg
  msg/SensedObject.msg
  msg/SensedObjects.msg
  msg/SignedRequest.msg
  msg/Stop.msg
  msg/TalkStatus.msg
  msg/Task.msg
  msg/TaskArray.msg
  msg/TaskRequest.msg
  msg/TaskResponse.msg
  msg/TaskRole.msg
  msg/TaskSpec.msg
  msg/TeamStatus.msg
  msg/Tensor.msg
  srv/ExplainTask.srv
  srv/Infer.srv
  srv/InferTensors.srv
  srv/InjectFailure.srv
  srv/OperateBody.srv
  DEPENDENCIES action_msgs builtin_interfaces
)

ament_export_dependencies(rosidl_default_runtime)
ament_package()
