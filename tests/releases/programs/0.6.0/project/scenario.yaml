# `muster rehearse scenario.yaml` plays this in virtual time, and `muster demo scenario.yaml` with physics.
title: Four tasks are done although a robot's process is killed
team: ./team.yaml
time_limit_s: 240
strict: true
tasks:
  - {name: look-at-the-bench, at: 1, kind: look_around, stops: [bench]}
  - {name: inspect-north, at: 1, kind: inspect, stops: [north]}
  - {name: inspect-south, at: 1, kind: inspect, stops: [south]}
  - {name: patrol, at: 5, kind: go_to, stops: [north_west, entrance]}
faults:
  - {at: 4, target: robot_2, failure: process_kill, restart_after_s: 8}
