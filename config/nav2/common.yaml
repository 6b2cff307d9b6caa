# Nav2 for a humanoid that muster commands: the parameters that all releases share.
# The other files add the rest. The keys match the nodes in any namespace.
# Change the radius (three times) and the speeds to those of your robot.

/**/bt_navigator:
  ros__parameters:
    global_frame: map
    robot_base_frame: base_link
    odom_topic: odom
    transform_tolerance: 0.5
    default_server_timeout: 500  # [ms] a busy computer answers late

/**/planner_server:
  ros__parameters:
    expected_planner_frequency: 1.0
    planner_plugins: [GridBased]
    GridBased:
      tolerance: 0.1  # with more, Nav2 reports success beside a goal that is taken
      allow_unknown: false

/**/controller_server:
  ros__parameters:
    controller_frequency: 10.0
    failure_tolerance: 1.0
    controller_plugins: [FollowPath]
    goal_checker_plugins: [goal_checker]
    progress_checker:
      plugin: nav2_controller::SimpleProgressChecker
      required_movement_radius: 0.2
      movement_time_allowance: 20.0  # muster slows the body and makes it wait
    goal_checker:
      plugin: nav2_controller::SimpleGoalChecker
      xy_goal_tolerance: 0.15  # at most 0.25, or the robot stops too far from doors
      yaw_goal_tolerance: 0.2
    FollowPath:
      plugin: nav2_regulated_pure_pursuit_controller::RegulatedPurePursuitController
      # The speed is left at its default of 0.5 m/s, because its name differs between releases.
      lookahead_dist: 0.6
      min_approach_linear_velocity: 0.1
      use_rotate_to_heading: true
      rotate_to_heading_angular_vel: 0.7
      max_angular_accel: 3.0
      transform_tolerance: 0.5

/**/behavior_server:
  ros__parameters:
    robot_base_frame: base_link
    transform_tolerance: 0.5
    max_rotational_vel: 0.7

# muster's own commands pass through here too. Among other robots it steps sideways and
# backwards, so neither limit may be zero, and all axes must be slowed together.
/**/velocity_smoother:
  ros__parameters:
    scale_velocities: true
    max_velocity: [0.6, 0.25, 0.8]
    min_velocity: [-0.35, -0.25, -0.8]
    max_accel: [1.5, 1.5, 3.0]
    max_decel: [-2.0, -2.0, -3.0]
    velocity_timeout: 0.5

/**/collision_monitor:
  ros__parameters:
    base_frame_id: base_link
    odom_frame_id: odom
    transform_tolerance: 0.5
    source_timeout: 1.0
    polygons: [body]
    body:
      type: circle
      radius: 0.25
      action_type: approach
      time_before_collision: 1.0
    observation_sources: [scan]
    scan:
      type: scan
      topic: scan

/**/global_costmap:
  ros__parameters:
    global_frame: map
    robot_base_frame: base_link
    robot_radius: 0.25
    transform_tolerance: 0.5
    update_frequency: 2.0
    track_unknown_space: true
    plugins: [site, seen, margin]
    site:
      plugin: nav2_costmap_2d::StaticLayer
      map_subscribe_transient_local: true
    seen:
      plugin: nav2_costmap_2d::ObstacleLayer
      observation_sources: scan
      scan:
        topic: scan
        data_type: LaserScan
        clearing: true
        inf_is_valid: true  # a door that has opened onto a large room is cleared too
        max_obstacle_height: 2.0
        raytrace_max_range: 4.0
    margin:
      plugin: nav2_costmap_2d::InflationLayer
      inflation_radius: 0.6
      cost_scaling_factor: 4.0

/**/local_costmap:
  ros__parameters:
    global_frame: odom
    robot_base_frame: base_link
    robot_radius: 0.25
    transform_tolerance: 0.5
    rolling_window: true
    width: 4
    height: 4
    resolution: 0.05
    plugins: [seen, margin]
    seen:
      plugin: nav2_costmap_2d::ObstacleLayer
      observation_sources: scan
      scan:
        topic: scan
        data_type: LaserScan
        clearing: true
        inf_is_valid: true
        max_obstacle_height: 2.0
    margin:
      plugin: nav2_costmap_2d::InflationLayer
      inflation_radius: 0.6
      cost_scaling_factor: 4.0
