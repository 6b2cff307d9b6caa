# Three Unitree G1 humanoids. Two of them keep a leader while the third has no radio.
team: cold_store
world: cold_store
network: localhost
robots:
  - {name: g1_1, squad: alpha, start: [-6.0, 2.4, 0.0], capabilities: [walk, camera, arms]}
  - {name: g1_2, squad: alpha, start: [-6.0, 0.0, 0.0], capabilities: [walk, camera, arms]}
  - {name: g1_3, squad: alpha, start: [-6.0, -2.4, 0.0], capabilities: [walk, camera, arms]}
skills:
  go_to: {requires: [walk], stops: [1, 8]}
  inspect: {requires: [walk, camera], stops: [1, 1], duration_s: 3.0, power_w: 10.0}
  carry_parcel: {requires: [walk, arms], stops: [2, 2], duration_s: 4.0, power_w: 40.0}
  stand_by: {requires: [walk, camera], duration_s: 6.0}
motion:
  {speed: 0.5, battery_j: 1.5e+6, idle_w: 145.0, walking_w: 265.0, battery_reserve: 0.1}
coordination:
  timing: wifi
