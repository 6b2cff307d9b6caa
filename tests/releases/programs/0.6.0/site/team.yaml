team: tower
world: ./world.yaml
robots:
  - {name: robot_1, start: [9, -5, 0], capabilities: [walk, arms]}
skills:
  go_to: {requires: [walk]}
  carry_parcel: {requires: [walk, arms], stops: [2, 2]}
