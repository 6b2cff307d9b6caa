# Booster T1: 32 kg, 1.2 m, 29 joints. Its size and battery are those of the team file.
# The description and the policy belong to the packages holosoma and holosoma-inference.
urdf: holosoma:data/robots/t1/t1_29dof.urdf
gait: booster_t1
ladder: t1_walk
policies:
  - {name: full, model: 'holosoma_inference:models/loco/t1_29dof/fastsac_t1_29dof.onnx', batch: true}
base_height_m: 0.68
fallen_height_m: 0.4
feet:
  left: left_foot_link
  right: right_foot_link
  sole_size: [0.223, 0.1, 0.03]
  sole_center: [0.01, 0.0, -0.015]
hands: {link: Trunk, at: [0.38, 0.0, 0.08]}
camera: [0.12, 0.0, 0.48]
seat:
  base_height_m: 0.49
  back_m: 0.25
  posture:
    Left_Hip_Pitch: -1.4
    Left_Knee_Pitch: 1.4
    Left_Ankle_Pitch: 0.0
    Right_Hip_Pitch: -1.4
    Right_Knee_Pitch: 1.4
    Right_Ankle_Pitch: 0.0
physics_steps: 3
armature: 0.03
