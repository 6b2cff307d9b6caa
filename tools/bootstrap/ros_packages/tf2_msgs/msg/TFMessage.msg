# The message of tf and tf_static. Its name and its field make it the same type as that of ROS.

geometry_msgs/TransformStamped[] transforms
