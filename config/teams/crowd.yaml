# Two humanoids that tell people from other obstacles.
team: crowd
world: crowd
network: localhost
robots:
  - {name: g1_1, squad: alpha, start: [-4.0, 1.6, 0.0], capabilities: [walk, camera]}
  - {name: g1_2, squad: alpha, start: [4.0, -1.6, 3.142], capabilities: [walk, camera]}
skills:
  go_to: {requires: [walk], stops: [1, 8]}
  inspect: {requires: [walk, camera], stops: [1, 1], duration_s: 3.0, power_w: 10.0}
people: {speed: 1.2, view_deg: 240}
motion:
  {speed: 0.5, battery_j: 1.5e+6, idle_w: 145.0, walking_w: 265.0, battery_reserve: 0.1}
coordination:
  timing: wifi
