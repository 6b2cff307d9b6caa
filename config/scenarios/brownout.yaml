# What the robot has begun it ends. What it has not begun others do, before it has to stand.
title: A computer heats up, its robot falls back to smaller models and then stops, and others do its heavy work
team: trio
time_limit_s: 300
tasks:
  - {name: look-b-north, at: 1, kind: inspect, stops: [shelf_b_north], duration_s: 13}
  - {name: patrol-west, at: 1, kind: go_to, stops: [middle_west, south_west]}
  - {name: parcel-north, at: 2, kind: carry_parcel, stops: [pick_north, station_1], parameters: {parcel: parcel_1}}
  - {name: look-c-south, at: 3, kind: inspect, stops: [shelf_c_south]}
  # By then the computer has cooled down, and the robot is itself again.
  - {name: look-d-north, at: 75, kind: inspect, stops: [shelf_d_north]}
  - {name: look-b-south, at: 75, kind: inspect, stops: [shelf_b_south]}
faults:
  - {at: 2, target: g1_2, failure: fan_failure, duration_s: 40}
