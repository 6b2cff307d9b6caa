# What Humble's Nav2 needs besides common.yaml.

/**/planner_server:
  ros__parameters:
    GridBased:
      plugin: nav2_navfn_planner/NavfnPlanner

/**/controller_server:
  ros__parameters:
    progress_checker_plugin: progress_checker

/**/behavior_server:
  ros__parameters:
    global_frame: odom
    behavior_plugins: [spin, backup, wait]
    spin:
      plugin: nav2_behaviors/Spin
    backup:
      plugin: nav2_behaviors/BackUp
    wait:
      plugin: nav2_behaviors/Wait

/**/collision_monitor:
  ros__parameters:
    body:
      max_points: 3
