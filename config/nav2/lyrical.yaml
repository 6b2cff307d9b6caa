# What Nav2 needs from Lyrical on, besides common.yaml and jazzy.yaml.

# Its default behaviour tree asks for the goal checker by this name.
/**/controller_server:
  ros__parameters:
    goal_checker_plugins: [general_goal_checker]
    general_goal_checker:
      plugin: nav2_controller::SimpleGoalChecker
      xy_goal_tolerance: 0.15  # at most 0.25, or the robot stops too far from doors
      yaw_goal_tolerance: 0.2
