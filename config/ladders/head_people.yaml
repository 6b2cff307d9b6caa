# The networks of head_camera as a camera ladder, which is then a simulated robot's only sense of people.
ladder: head_people
period_s: 0.2
deadline_s: 0.09
preprocess: {size: 160x120, channels: rgbd, layout: nhwc}
decoder:
  name: muster.skills.sightings:decode
  labels: [person, parcel, door, dock, fallen robot]
  min_score: 0.4
camera:
  topic: camera/image_raw
  depth: camera/depth/image_raw
  mount: {height: 1.26, x: 0.12, pitch: 0.262}  # of a simulated G1
  fov_deg: [75, 60]
  neighbours: [person]
  max_age_s: 2.5
rungs:
  - {name: full, model: 'muster_sim:models/sight_full.onnx'}
  - {name: tiny, model: 'muster_sim:models/sight_tiny.onnx', every: 4, speed_factor: 0.5}
