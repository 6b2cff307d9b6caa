# Joint targets for a walking Unitree G1, 50 times a second. A policy; the same with fewer neurons, and with 8-bit
# weights; another one that was trained apart, so that what breaks the first need not break it; a small one that
# was distilled from the first, and answers where it is asked; and the same once more, with which the robot only
# stands. How well robots walk by each is in bench/README.md.
ladder: g1_walk
period_s: 0.02
deadline_s: 0.01
last_good_s: 0.1
least: -40.0
most: 40.0
slows_body: true
priority: 40
processor_w: 3.0  # about: a Jetson Orin NX takes 25 W for eight processors
rungs:
  - {name: fast_sac, model: 'holosoma_inference:models/loco/g1_29dof/fastsac_g1_29dof.onnx',
     trained_on: 'muster_sim:models/g1_walk_training.npz'}
  - {name: pruned, model: 'muster_sim:models/g1_walk_pruned.onnx',
     trained_on: 'muster_sim:models/g1_walk_training.npz'}
  - {name: int8, model: 'muster_sim:models/g1_walk_int8.onnx',
     trained_on: 'muster_sim:models/g1_walk_training.npz'}
  - {name: ppo, model: 'holosoma_inference:models/loco/g1_29dof/ppo_g1_29dof.onnx',
     trained_on: 'muster_sim:models/g1_walk_training.npz'}
  - {name: distilled, model: 'muster_sim:models/g1_walk_distilled.npz', speed_factor: 0.8, in_process: true,
     trained_on: 'muster_sim:models/g1_walk_training.npz'}
  - {name: hold, model: 'muster_sim:models/g1_walk_distilled.npz', speed_factor: 0.0, in_process: true}
