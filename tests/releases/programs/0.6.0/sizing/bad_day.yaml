title: The leader dies during two inspections
team: trio
time_limit_s: 200
tasks:
  - {name: north, at: 0, kind: inspect, stops: [shelf_a_north]}
  - {name: south, at: 0, kind: inspect, stops: [shelf_b_south]}
faults:
  - {at: 3, target: leader, failure: process_kill, restart_after_s: 8}
