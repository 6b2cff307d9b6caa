# Three Unitree G1 humanoids in the warehouse. g1_2 runs its walking policy in a process of its own.
team: onboard
world: warehouse
network: localhost
robots:
  - {name: g1_1, squad: alpha, start: [-4.8, 3.4, 0.0], capabilities: [walk, camera]}
  - {name: g1_2, squad: alpha, start: [5.2, 3.4, 3.142], capabilities: [walk, patrol], walks_by: g1_walk}
  - {name: g1_3, squad: alpha, start: [-4.8, -3.4, 0.0], capabilities: [walk, camera]}
skills:
  go_to: {requires: [walk], stops: [1, 8]}
  inspect: {requires: [walk, camera], duration_s: 3.0}
motion: {speed: 0.5}
coordination: {timing: wifi, lease_s: 3.0}
