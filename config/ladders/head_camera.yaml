# What is in a picture of a head camera, five times a second. A network; the same with 8-bit weights; a small one that
# was distilled from the first; and no network at all, but colours, sizes and heights, in the process that asks. All of
# them know the simulator's pictures only: put networks of your own above them.
ladder: head_camera
period_s: 0.2
deadline_s: 0.2
last_good_s: 1.0
stuck_calls: 0
slows_body: true
safe_speed_factor: 0.5
processor_w: 3.0  # about: a Jetson Orin NX takes 25 W for eight processors
rungs:
  - {name: full, model: 'muster_sim:models/sight_full.onnx'}
  - {name: int8, model: 'muster_sim:models/sight_int8.onnx'}
  - {name: tiny, model: 'muster_sim:models/sight_tiny.onnx'}
  - {name: geometry, model: 'muster_sim:sight/geometry.py', in_process: true}
