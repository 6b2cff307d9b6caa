# The team of `muster init --job totes`, with only the senses of a real G1: its camera, and its lidar.
team: store
world: store
network: localhost
robots:
  - name: robot_1
    start: [-2.0, -3.0, 1.57]
    capabilities: [walk, arms]
    camera: {pitch: 0.831, vertical_fov_deg: 42.5, rate_hz: 4}
    lidar: true
    sensors: [scan]
  - name: robot_2
    start: [0.0, -3.0, 1.57]
    capabilities: [walk, arms]
    camera: {pitch: 0.831, vertical_fov_deg: 42.5, rate_hz: 4}
    lidar: true
    sensors: [scan]
  - name: robot_3
    start: [2.0, -3.0, 1.57]
    capabilities: [walk, arms]
    camera: {pitch: 0.831, vertical_fov_deg: 42.5, rate_hz: 4}
    lidar: true
    sensors: [scan]
ladders: [g1_people]
people: {field_m: 1.0, view_deg: 55}  # Robots give way, and walk no nearer than this to a person.
coordination: {timing: wifi}
skills:
  go_to: {requires: [walk], stops: [1, 8]}
  pick: {requires: [walk, arms], duration_s: 2.0}
  drop: {requires: [walk, arms], stops: [0, 1], duration_s: 2.0}
stations:
  conveyor: {reported: true}  # Its controller, or a person, says when it has a tote.
  slot_1: {group: rack}       # muster counts what robots put here.
  slot_2: {group: rack}
  slot_3: {group: rack}
