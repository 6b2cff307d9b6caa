# Three robots, so that the team survives the loss of one. `muster check team.yaml` finds mistakes.
team: my_team
world: ./world.yaml
robots:
  # `model` is unitree_g1, booster_t1, or a file that `muster sim robot draft` has written.
  - {name: robot_1, model: unitree_g1, start: [-2.0, 3.0, 0.0], capabilities: [walk, camera, arms]}
  - {name: robot_2, model: unitree_g1, start: [2.0, 3.0, 0.0], capabilities: [walk, camera, arms]}
  - {name: robot_3, model: booster_t1, start: [-2.0, -3.0, 0.0], capabilities: [walk, camera]}
skills:
  go_to: {requires: [walk], stops: [1, 8]}
  inspect: {requires: [walk, camera], duration_s: 3.0}
  look_around: {requires: [walk, camera], duration_s: 11.0}  # in my_team/look_around.py
motion: {speed: 0.5, battery_j: 1.5e+6, idle_w: 145.0, walking_w: 265.0}
coordination: {timing: wifi}
