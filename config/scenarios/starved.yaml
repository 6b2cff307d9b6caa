# Only g1_2 can do the patrol, so it has to walk through both faults. They are real: see docs/reference/inference.md.
title: A robot walks by a policy in its own process, while its best model is killed and its processor is starved
team: onboard
time_limit_s: 240
tasks:
  - {name: patrol, at: 1, kind: go_to, stops: [shelf_b_north, shelf_d_north, shelf_d_south], capabilities: [patrol]}
  - {name: look-a-south, at: 1, kind: inspect, stops: [shelf_a_south]}
faults:
  - {at: 4, target: g1_2, failure: model_kill, duration_s: 1}
  - {at: 12, target: g1_2, failure: cpu_starvation, duration_s: 8}
  - {at: 16, target: g1_2, failure: model_kill, duration_s: 1}
