# The faults are real: the processes of the inference nodes are stopped for that share of the time.
title: A robot whose computer is throttled borrows a teammate's detector, slows down, stands while blind, and recovers
team: watchful
time_limit_s: 240
tasks:
  - {name: errand, at: 1, kind: go_to, stops: [exit], robot: g1_1}
faults:
  - {at: 4, target: g1_1, failure: cpu_starvation, severity: 0.85, duration_s: 23}
  - {at: 13, target: g1_2, failure: cpu_starvation, severity: 1.0, duration_s: 14}
  - {at: 19, target: g1_1, failure: cpu_starvation, severity: 1.0, duration_s: 8}
