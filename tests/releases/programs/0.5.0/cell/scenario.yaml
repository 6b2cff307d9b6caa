# `muster rehearse scenario.yaml` plays this in virtual time, and `muster demo scenario.yaml` with physics.
title: Two parts are pressed once each although a robot is killed
team: ./team.yaml
time_limit_s: 500
handling: {sight_m: 4, failed_grasps: 0.1}
machines:
  press: {cycle_s: 20, values: {force_kn: 41.5}}  # It stands in for the controller.
requests:
  - at: 1
    operation: set_schedule
    arguments:
      name: parts
      whenever: blanks
      task:
        steps:  # as in mission.yaml
          - {kind: pick, stops: [blanks]}
          - {kind: drop, stops: [press]}
          - {kind: go_to, stops: [waiting_bay]}
          - {kind: command, name: cycle, station: press, command: cycle, parameters: {program: 7}}
          - {kind: pick, stops: [press]}
          - {kind: drop, stops: [finished]}
faults:
  - {at: 45, target: robot_1, failure: process_kill, restart_after_s: 8}
