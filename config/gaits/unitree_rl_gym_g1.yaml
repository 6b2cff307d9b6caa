# The interface of the G1 policy in Unitree's unitree_rl_gym (BSD-3-Clause): 47 observations and 12 actions.
# The numbers are those of its deploy/deploy_real/configs/g1.yaml. The policy itself is not included.
rate_hz: 50
action_scale: 0.25
max_command: [0.8, 0.5, 1.57]
tracking: [0.9, 0.8, 0.95]  # measured in the simulator
phase: {cycle_s: 0.8}
observations:
  - {term: base_ang_vel, scale: 0.25}
  - {term: projected_gravity}
  - {term: velocity_commands, scale: [2.0, 2.0, 0.25]}
  - {term: joint_pos_rel}
  - {term: joint_vel, scale: 0.05}
  - {term: last_action}
  - {term: phase_sin}
  - {term: phase_cos}
joints:
  - {name: left_hip_pitch_joint, default: -0.1, stiffness: 100, damping: 2}
  - {name: left_hip_roll_joint, default: 0.0, stiffness: 100, damping: 2}
  - {name: left_hip_yaw_joint, default: 0.0, stiffness: 100, damping: 2}
  - {name: left_knee_joint, default: 0.3, stiffness: 150, damping: 4}
  - {name: left_ankle_pitch_joint, default: -0.2, stiffness: 40, damping: 2}
  - {name: left_ankle_roll_joint, default: 0.0, stiffness: 40, damping: 2}
  - {name: right_hip_pitch_joint, default: -0.1, stiffness: 100, damping: 2}
  - {name: right_hip_roll_joint, default: 0.0, stiffness: 100, damping: 2}
  - {name: right_hip_yaw_joint, default: 0.0, stiffness: 100, damping: 2}
  - {name: right_knee_joint, default: 0.3, stiffness: 150, damping: 4}
  - {name: right_ankle_pitch_joint, default: -0.2, stiffness: 40, damping: 2}
  - {name: right_ankle_roll_joint, default: 0.0, stiffness: 40, damping: 2}
