# Four Unitree G1 humanoids in one squad, in the warehouse.
team: warehouse
world: warehouse
network: localhost
robots:
  - {name: g1_1, squad: alpha, start: [-4.8, 3.4, 0.0], capabilities: [walk, camera, arms]}
  - {name: g1_2, squad: alpha, start: [-4.8, -3.4, 0.0], capabilities: [walk, camera, arms]}
  - {name: g1_3, squad: alpha, start: [5.2, 3.4, 3.142], capabilities: [walk, camera, arms]}
  - {name: g1_4, squad: alpha, start: [5.2, -3.4, 3.142], capabilities: [walk, camera]}
skills:
  go_to: {requires: [walk], stops: [1, 8]}
  inspect: {requires: [walk, camera], stops: [1, 1], duration_s: 3.0, power_w: 10.0}
  hold: {requires: [walk], duration_s: 10.0}
  carry_parcel: {requires: [walk, arms], stops: [2, 2], duration_s: 4.0, power_w: 40.0}
  # what robots do at docks, by themselves
  pick: {requires: [walk, arms], stops: [1, 1], duration_s: 2.0, power_w: 40.0}
  drop: {requires: [walk, arms], stops: [0, 1], duration_s: 2.0, power_w: 40.0}
  charge: {requires: [walk]}
people: {}
motion:
  {speed: 0.5, battery_j: 1.5e+6, idle_w: 145.0, walking_w: 265.0, battery_reserve: 0.1,
   charge_w: 1000.0, charge_below: 0.3}
coordination:
  timing: wifi
  report_s: 0.2
  detection_s: 1.5
  lease_s: 3.0
  clock_drift: 0.01
  lease_grace_s: 0.6
  bid_timeout_s: 1.0
  schedule_capacity: 2
