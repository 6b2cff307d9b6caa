/**/skills:
  ros__parameters:
    least_battery: 0.05
ekf_filter_node:
  ros__parameters:
    frequency: 30.0
    map_frame: map
    odom_frame: odom
