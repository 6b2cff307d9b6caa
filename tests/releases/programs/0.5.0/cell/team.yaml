# Three robots, so that the team survives the loss of one. `muster check team.yaml` finds mistakes.
team: cell
world: ./world.yaml
robots:
  - {name: robot_1, start: [-2.0, -3.0, 1.57], capabilities: [walk, arms]}
  - {name: robot_2, start: [0.0, -3.0, 1.57], capabilities: [walk, arms]}
  - {name: robot_3, start: [2.0, -3.0, 1.57], capabilities: [walk, arms]}
coordination: {timing: wifi}
skills:
  go_to: {requires: [walk], stops: [1, 8]}
  pick: {requires: [walk, arms], duration_s: 2.0}
  drop: {requires: [walk, arms], stops: [0, 1], duration_s: 2.0}
stations:
  blank_1: {group: blanks, count: 1}
  blank_2: {group: blanks, count: 1}
  press: {reported: true}
  tray_1: {group: finished}
  tray_2: {group: finished}
# equipment: equipment.yaml  # Links the press to its controller.
