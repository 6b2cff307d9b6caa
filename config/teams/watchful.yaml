# Two Unitree G1 humanoids that know of people only by their cameras, and lend each other their models.
team: watchful
world: corridor
network: localhost
robots:
  - {name: g1_1, start: [-10.0, 0.0, 0.0], capabilities: [walk]}
  - {name: g1_2, start: [-10.0, 2.5, 0.0], capabilities: [walk], tier: kinematic}
ladders: [head_people]
share_models: true
skills:
  go_to: {requires: [walk], stops: [1, 8]}
coordination: {timing: wifi}
