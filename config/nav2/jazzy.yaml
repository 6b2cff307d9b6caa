# What Nav2 needs from Jazzy on, besides common.yaml. Do not set bt_navigator's error_code_names:
# its default suits Jazzy, and later releases refuse to start with it.

/**/bt_navigator:
  ros__parameters:
    navigators: [navigate_to_pose]
    navigate_to_pose:
      plugin: nav2_bt_navigator::NavigateToPoseNavigator

/**/planner_server:
  ros__parameters:
    GridBased:
      plugin: nav2_navfn_planner::NavfnPlanner

/**/controller_server:
  ros__parameters:
    progress_checker_plugins: [progress_checker]

/**/behavior_server:
  ros__parameters:
    local_frame: odom
    global_frame: map
    behavior_plugins: [spin, backup, wait]
    spin:
      plugin: nav2_behaviors::Spin
    backup:
      plugin: nav2_behaviors::BackUp
    wait:
      plugin: nav2_behaviors::Wait

/**/collision_monitor:
  ros__parameters:
    body:
      min_points: 4

# With docking:=true. This dock is found by its pose in muster's world file, without a detector.
/**/docking_server:
  ros__parameters:
    base_frame: base_link
    fixed_frame: odom
    dock_plugins: [charger]
    charger:
      plugin: opennav_docking::SimpleChargingDock
      use_external_detection_pose: false
      use_battery_status: false
