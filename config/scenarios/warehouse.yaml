# Twelve tasks arrive within 50 s while the team loses its leader, a robot is pushed and another loses torque.
title: Four humanoids share out twelve tasks and survive losing their leader
team: warehouse
time_limit_s: 360
handling: {sight_m: 4}
tasks:
  - {name: parcel-north, at: 1, kind: carry_parcel, stops: [pick_north, station_1], parameters: {parcel: parcel_1}}
  - {name: look-a-north, at: 1, kind: inspect, stops: [shelf_a_north]}
  - {name: look-c-south, at: 3, kind: inspect, stops: [shelf_c_south]}
  - {name: visit-south-east, at: 5, kind: go_to, stops: [south_east]}
  # The same request again at once, and again when another robot leads: still one task.
  - {name: look-d-south, at: 9, kind: inspect, stops: [shelf_d_south], again_after_s: [0.3, 30]}
  - {name: look-b-south, at: 13, kind: inspect, stops: [shelf_b_south], priority: 200}
  - {name: parcel-south, at: 17, kind: carry_parcel, stops: [pick_south, station_2], parameters: {parcel: parcel_2}}
  - {name: look-c-north, at: 22, kind: inspect, stops: [shelf_c_north]}
  - {name: patrol-west, at: 28, kind: go_to, stops: [north_west, middle_west]}
  - {name: look-a-south, at: 34, kind: inspect, stops: [shelf_a_south]}
  # The robot that was killed is back by now.
  - {name: parcel-middle, at: 44, kind: carry_parcel, stops: [pick_middle, station_2], parameters: {parcel: parcel_3}}
  - {name: visit-yard, at: 50, kind: go_to, stops: [[0.2, 2.6, 0.0]]}
faults:
  - {at: 14, target: follower, failure: push, severity: 20, direction: 1.571}
  - {at: 24, target: leader, failure: process_kill, restart_after_s: 12, while_working: true}
  - {at: 30, target: follower, failure: torque_loss, severity: 0.7, duration_s: 8}
