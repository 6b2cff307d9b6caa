# Unitree G1: 35 kg, 1.3 m, 29 joints. Its size and battery are those of the team file.
# The description and the first policy belong to the packages holosoma and holosoma-inference.
urdf: holosoma:data/robots/g1/g1_29dof.urdf
gait: unitree_g1
ladder: g1_walk
# The times are assumed, for a small and busy computer that calculates twice as fast with 8 bits.
# `hold` has the weights of `distilled`: the robot stands before its actions are late.
policies:
  - {name: full, model: 'holosoma_inference:models/loco/g1_29dof/fastsac_g1_29dof.onnx', batch: true}
  - {name: int8, model: 'muster_sim:models/g1_walk_int8.onnx', typical_s: 0.002}
  - {name: distilled, model: 'muster_sim:models/g1_walk_distilled.onnx', typical_s: 0.0008, speed_factor: 0.8}
  - {name: hold, model: 'muster_sim:models/g1_walk_distilled.npz', typical_s: 0.0008, speed_factor: 0.0}
base_height_m: 0.78
fallen_height_m: 0.45
feet:
  left: left_ankle_roll_link
  right: right_ankle_roll_link
  sole_size: [0.19, 0.056, 0.02]
  sole_center: [0.039, 0.0, -0.025]
hands: {link: torso_link, at: [0.32, 0.0, 0.12]}
camera: [0.12, 0.0, 0.48]
seat:
  base_height_m: 0.51
  back_m: 0.33
  posture:
    left_hip_pitch_joint: -1.4
    left_knee_joint: 1.4
    left_ankle_pitch_joint: 0.0
    right_hip_pitch_joint: -1.4
    right_knee_joint: 1.4
    right_ankle_pitch_joint: 0.0
physics_steps: 3
armature_scale: 3.0  # With its true rotors, this robot needs shorter physics steps.
armatures:
  left_hip_pitch_joint: 0.01018
  left_hip_roll_joint: 0.0251
  left_hip_yaw_joint: 0.01018
  left_knee_joint: 0.0251
  left_ankle_pitch_joint: 0.00722
  left_ankle_roll_joint: 0.00722
  right_hip_pitch_joint: 0.01018
  right_hip_roll_joint: 0.0251
  right_hip_yaw_joint: 0.01018
  right_knee_joint: 0.0251
  right_ankle_pitch_joint: 0.00722
  right_ankle_roll_joint: 0.00722
  waist_yaw_joint: 0.01018
  waist_roll_joint: 0.00722
  waist_pitch_joint: 0.00722
  left_shoulder_pitch_joint: 0.00361
  left_shoulder_roll_joint: 0.00361
  left_shoulder_yaw_joint: 0.00361
  left_elbow_joint: 0.00361
  left_wrist_roll_joint: 0.00361
  left_wrist_pitch_joint: 0.00425
  left_wrist_yaw_joint: 0.00425
  right_shoulder_pitch_joint: 0.00361
  right_shoulder_roll_joint: 0.00361
  right_shoulder_yaw_joint: 0.00361
  right_elbow_joint: 0.00361
  right_wrist_roll_joint: 0.00361
  right_wrist_pitch_joint: 0.00425
  right_wrist_yaw_joint: 0.00425
