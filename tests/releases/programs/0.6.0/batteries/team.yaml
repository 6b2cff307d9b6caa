team: room
world: ./room.yaml
robots:
  - {name: g1_1, start: [0, 0, 0], capabilities: [walk], battery: 0.25}
skills:
  go_to: {requires: [walk]}
  charge: {requires: [walk]}
motion:
  battery_j: 1.5e+6      # capacity; 1 Wh is 3,600 J
  idle_w: 145
  walking_w: 265
  charge_w: 1000         # power of a dock
  charge_below: 0.3      # an idle robot charges below 30 %
  battery_reserve: 0.1   # plans reach a dock with 10 % left
