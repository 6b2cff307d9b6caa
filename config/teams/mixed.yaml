# Three humanoids and a wheeled vehicle. A simulation starts a broker of its own, and does not use the one named here.
team: mixed
world: dispatch
network: localhost
robots:
  - {name: g1_1, squad: alpha, start: [-5.0, 2.8, -1.571], capabilities: [walk, camera, arms]}
  - {name: g1_2, squad: alpha, start: [5.0, 2.8, -1.571], capabilities: [walk, camera, arms]}
  - {name: g1_3, squad: alpha, start: [0.0, 2.8, 0.0], capabilities: [walk, camera, arms]}
vda5050:
  broker: {host: 127.0.0.1, tls: false}
  vehicles:
    - {name: agv_1, manufacturer: muster, serial_number: agv_1, version: '2.1', home: garage, radius_m: 0.35,
       speed: 0.6}
skills:
  go_to: {requires: [walk], stops: [1, 8]}
  pick: {requires: [walk, arms], stops: [1, 1], duration_s: 2.0, power_w: 40.0}
  drop: {requires: [walk, arms], stops: [0, 1], duration_s: 2.0, power_w: 40.0}
motion: {speed: 0.5, battery_j: 1.5e+6, idle_w: 145.0, walking_w: 265.0, battery_reserve: 0.1}
coordination:
  timing: wifi
  lease_s: 3.0
  schedule_capacity: 2
