# Parameters of the nodes of every robot, as muster ships them. A file given with
# `--ros-args --params-file` wins over this one. Meaning and range: docs/reference/parameters.md, or
# `ros2 param describe /<robot>/coordinator <name>`.
/**/coordinator:
  ros__parameters:
    autostart: true
    tick_rate_hz: 50.0
    sense_rate_hz: 10.0
    status_rate_hz: 2.0

/**/skills:
  ros__parameters:
    autostart: true
    rate_hz: 20.0
    sensing_timeout_s: 1.0
    coordinator_timeout_s: 1.0
    least_battery: 0.03
    motion_timeout_s: 5.0
    transform_timeout_s: 3.0
    battery_scale: 0.0
    nav2_docking: true
    obstacle_clearance_m: 0.15
    obstacle_min_height_m: 0.15
    obstacle_max_height_m: 1.8
    load_reach_m: 0.7
    points_may_be_empty: false
