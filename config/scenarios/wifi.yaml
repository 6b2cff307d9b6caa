# A leader that is heard badly keeps leading; a robot out of range is given nothing new until it is back.
title: The radio loses and delays messages and its range shrinks, and the team keeps working
team: trio
time_limit_s: 240
tasks:
  - {name: patrol-north, at: 1, kind: go_to, stops: [north_mid, north_west]}
  - {name: patrol-east, at: 1, kind: go_to, stops: [middle_east, north_east]}
  - {name: look-c-south, at: 3, kind: inspect, stops: [shelf_c_south]}
  - {name: look-a-north, at: 8, kind: inspect, stops: [shelf_a_north]}
  - {name: look-b-north, at: 12, kind: inspect, stops: [shelf_b_north]}
faults:
  - {at: 4, target: leader, failure: message_loss, severity: 0.3, duration_s: 25}
  - {at: 6, target: follower, failure: message_delay, severity: 100, duration_s: 25}
  - {at: 9, target: g1_3, failure: radio_range, severity: 6, duration_s: 12}
