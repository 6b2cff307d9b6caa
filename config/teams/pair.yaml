# Two Unitree G1 humanoids and a witness, such as the lab's laptop: the team survives the loss of any one of the three.
team: pair
world: warehouse
robots:
  - {name: g1_1, squad: alpha, start: [-4.8, 3.4, 0.0], capabilities: [walk, camera, arms]}
  - {name: g1_2, squad: alpha, start: [5.2, 3.4, 3.142], capabilities: [walk, camera, arms]}
witnesses:
  - {name: laptop}
skills:
  go_to: {requires: [walk], stops: [1, 8]}
  inspect: {requires: [walk, camera], stops: [1, 1], duration_s: 3.0, power_w: 10.0}
  hold: {requires: [walk], duration_s: 10.0}
motion: {speed: 0.5, battery_j: 1.5e+6, idle_w: 145.0, walking_w: 265.0}
coordination: {timing: wifi}
