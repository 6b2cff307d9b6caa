# What is left would not bring the robot through its work: it gives back what it has not begun, and charges.
title: A battery fails at work, its robot goes to a dock, and others take over its tasks
team: trio
time_limit_s: 240
tasks:
  - {name: patrol-north, at: 1, kind: go_to, stops: [north_mid, north_west]}
  - {name: patrol-east, at: 1, kind: go_to, stops: [middle_east, south_east]}
  - {name: patrol-west, at: 1, kind: go_to, stops: [middle_west, south_west]}
  - {name: look-d-south, at: 3, kind: inspect, stops: [shelf_d_south]}
  - {name: look-c-south, at: 8, kind: inspect, stops: [shelf_c_south]}
faults:
  - {at: 5, target: g1_2, failure: battery_fault, severity: 0.92}
