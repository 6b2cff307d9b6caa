# The ladder head_people for a camera on the mount of a real G1, which looks 47.6 degrees down.
ladder: g1_people
period_s: 0.25
deadline_s: 0.25
preprocess: {size: 160x120, channels: rgbd, layout: nhwc}
decoder:
  name: muster.skills.sightings:decode
  labels: [person, parcel, door, dock, fallen robot]
  min_score: 0.4
camera:
  topic: camera/image_raw
  depth: camera/depth/image_raw
  mount: {height: 1.26, x: 0.12, pitch: 0.831}
  fov_deg: [54.8, 42.5]
  neighbours: [person]
  max_age_s: 2.5
rungs:
  - {name: full, model: 'muster_sim:models/sight_full.onnx'}
  - {name: tiny, model: 'muster_sim:models/sight_tiny.onnx', every: 2, speed_factor: 0.5}
