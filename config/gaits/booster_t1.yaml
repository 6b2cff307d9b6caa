# The interface of the T1 walking policy in the package holosoma-inference (Apache-2.0).
# The order of the joints and their gains are those in the metadata of its ONNX file.
rate_hz: 50
action_scale: 0.25
tracking: [0.81, 0.67, 0.87]  # measured in the simulator
phase: {cycle_s: 1.0, offsets: [0.0, 0.5], standing: 0.5}
observations:
  - {term: last_action}
  - {term: base_ang_vel, scale: 1.0}
  - {term: velocity_commands, select: [2, 0, 1]}
  - {term: phase_cos}
  - {term: joint_pos_rel}
  - {term: joint_vel, scale: 0.1}
  - {term: projected_gravity}
  - {term: phase_sin}
joints:
  - {name: AAHead_yaw, default: 0.0, stiffness: 5.0, damping: 0.5}
  - {name: Head_pitch, default: 0.0, stiffness: 5.0, damping: 0.5}
  - {name: Left_Shoulder_Pitch, default: 0.2, stiffness: 20.0, damping: 0.5}
  - {name: Left_Shoulder_Roll, default: -1.35, stiffness: 20.0, damping: 0.5}
  - {name: Left_Elbow_Pitch, default: 0.0, stiffness: 20.0, damping: 0.5}
  - {name: Left_Elbow_Yaw, default: -0.5, stiffness: 20.0, damping: 0.5}
  - {name: Left_Wrist_Pitch, default: 0.0, stiffness: 20.0, damping: 0.5}
  - {name: Left_Wrist_Yaw, default: 0.0, stiffness: 20.0, damping: 0.5}
  - {name: Left_Hand_Roll, default: 0.0, stiffness: 20.0, damping: 0.5}
  - {name: Right_Shoulder_Pitch, default: 0.2, stiffness: 20.0, damping: 0.5}
  - {name: Right_Shoulder_Roll, default: 1.35, stiffness: 20.0, damping: 0.5}
  - {name: Right_Elbow_Pitch, default: 0.0, stiffness: 20.0, damping: 0.5}
  - {name: Right_Elbow_Yaw, default: 0.5, stiffness: 20.0, damping: 0.5}
  - {name: Right_Wrist_Pitch, default: 0.0, stiffness: 20.0, damping: 0.5}
  - {name: Right_Wrist_Yaw, default: 0.0, stiffness: 20.0, damping: 0.5}
  - {name: Right_Hand_Roll, default: 0.0, stiffness: 20.0, damping: 0.5}
  - {name: Waist, default: 0.0, stiffness: 200.0, damping: 5.0}
  - {name: Left_Hip_Pitch, default: -0.2, stiffness: 200.0, damping: 5.0}
  - {name: Left_Hip_Roll, default: 0.0, stiffness: 200.0, damping: 5.0}
  - {name: Left_Hip_Yaw, default: 0.0, stiffness: 200.0, damping: 5.0}
  - {name: Left_Knee_Pitch, default: 0.4, stiffness: 200.0, damping: 5.0}
  - {name: Left_Ankle_Pitch, default: -0.25, stiffness: 50.0, damping: 3.0}
  - {name: Left_Ankle_Roll, default: 0.0, stiffness: 50.0, damping: 3.0}
  - {name: Right_Hip_Pitch, default: -0.2, stiffness: 200.0, damping: 5.0}
  - {name: Right_Hip_Roll, default: 0.0, stiffness: 200.0, damping: 5.0}
  - {name: Right_Hip_Yaw, default: 0.0, stiffness: 200.0, damping: 5.0}
  - {name: Right_Knee_Pitch, default: 0.4, stiffness: 200.0, damping: 5.0}
  - {name: Right_Ankle_Pitch, default: -0.25, stiffness: 50.0, damping: 3.0}
  - {name: Right_Ankle_Roll, default: 0.0, stiffness: 50.0, damping: 3.0}
