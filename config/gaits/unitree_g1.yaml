# The interface of the G1 walking policy in the package holosoma-inference (Apache-2.0).
# The order of the joints and their gains are those in the metadata of its ONNX file.
rate_hz: 50
action_scale: 0.25
tracking: [0.8, 0.47, 0.95]  # measured in the simulator
phase: {cycle_s: 1.0, offsets: [0.0, 0.5], standing: 0.5}
observations:
  - {term: last_action}
  - {term: base_ang_vel, scale: 0.25}
  - {term: velocity_commands, select: [2, 0, 1]}
  - {term: phase_cos}
  - {term: joint_pos_rel}
  - {term: joint_vel, scale: 0.05}
  - {term: projected_gravity}
  - {term: phase_sin}
joints:
  - {name: left_hip_pitch_joint, default: -0.312, stiffness: 40.179238471, damping: 2.557889765}
  - {name: left_hip_roll_joint, default: 0.0, stiffness: 99.098427777, damping: 6.308801854}
  - {name: left_hip_yaw_joint, default: 0.0, stiffness: 40.179238471, damping: 2.557889765}
  - {name: left_knee_joint, default: 0.669, stiffness: 99.098427777, damping: 6.308801854}
  - {name: left_ankle_pitch_joint, default: -0.363, stiffness: 28.501246196, damping: 1.814445687}
  - {name: left_ankle_roll_joint, default: 0.0, stiffness: 28.501246196, damping: 1.814445687}
  - {name: right_hip_pitch_joint, default: -0.312, stiffness: 40.179238471, damping: 2.557889765}
  - {name: right_hip_roll_joint, default: 0.0, stiffness: 99.098427777, damping: 6.308801854}
  - {name: right_hip_yaw_joint, default: 0.0, stiffness: 40.179238471, damping: 2.557889765}
  - {name: right_knee_joint, default: 0.669, stiffness: 99.098427777, damping: 6.308801854}
  - {name: right_ankle_pitch_joint, default: -0.363, stiffness: 28.501246196, damping: 1.814445687}
  - {name: right_ankle_roll_joint, default: 0.0, stiffness: 28.501246196, damping: 1.814445687}
  - {name: waist_yaw_joint, default: 0.0, stiffness: 40.179238471, damping: 2.557889765}
  - {name: waist_roll_joint, default: 0.0, stiffness: 28.501246196, damping: 1.814445687}
  - {name: waist_pitch_joint, default: 0.0, stiffness: 28.501246196, damping: 1.814445687}
  - {name: left_shoulder_pitch_joint, default: 0.2, stiffness: 14.250623098, damping: 0.907222843}
  - {name: left_shoulder_roll_joint, default: 0.2, stiffness: 14.250623098, damping: 0.907222843}
  - {name: left_shoulder_yaw_joint, default: 0.0, stiffness: 14.250623098, damping: 0.907222843}
  - {name: left_elbow_joint, default: 0.6, stiffness: 14.250623098, damping: 0.907222843}
  - {name: left_wrist_roll_joint, default: 0.0, stiffness: 14.250623098, damping: 0.907222843}
  - {name: left_wrist_pitch_joint, default: 0.0, stiffness: 16.778327481, damping: 1.068141502}
  - {name: left_wrist_yaw_joint, default: 0.0, stiffness: 16.778327481, damping: 1.068141502}
  - {name: right_shoulder_pitch_joint, default: 0.2, stiffness: 14.250623098, damping: 0.907222843}
  - {name: right_shoulder_roll_joint, default: -0.2, stiffness: 14.250623098, damping: 0.907222843}
  - {name: right_shoulder_yaw_joint, default: 0.0, stiffness: 14.250623098, damping: 0.907222843}
  - {name: right_elbow_joint, default: 0.6, stiffness: 14.250623098, damping: 0.907222843}
  - {name: right_wrist_roll_joint, default: 0.0, stiffness: 14.250623098, damping: 0.907222843}
  - {name: right_wrist_pitch_joint, default: 0.0, stiffness: 16.778327481, damping: 1.068141502}
  - {name: right_wrist_yaw_joint, default: 0.0, stiffness: 16.778327481, damping: 1.068141502}
