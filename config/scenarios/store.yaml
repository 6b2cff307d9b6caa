# The scenario of `muster init --job totes`, among two people. A tote in a robot's hands fills most of its camera's picture.
title: G1s with only their camera and lidar carry totes among two people, and the leader is killed
team: store
time_limit_s: 400
handling: {sight_m: 4, failed_grasps: 0.1}
loads:
  - {at: 45, name: tote_2, to: conveyor}
  - {at: 90, name: tote_3, to: conveyor}
requests:
  - at: 0
    operation: set_schedule
    arguments:
      name: totes
      whenever: conveyor
      task:
        steps:
          - {kind: pick, stops: [conveyor]}
          - {kind: drop, stops: [rack]}
  # The conveyor reports each tote.
  - {at: 1, operation: report_station, arguments: {name: conveyor, state: ready, loads: [tote_1]}}
  - {at: 46, operation: report_station, arguments: {name: conveyor, state: ready, loads: [tote_2]}}
  - {at: 91, operation: report_station, arguments: {name: conveyor, state: ready, loads: [tote_3]}}
faults:
  - {at: 50, target: leader, failure: process_kill, restart_after_s: 8}
