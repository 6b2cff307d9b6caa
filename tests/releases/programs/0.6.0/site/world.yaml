# Imported from tower.building.yaml (Open-RMF building map).
name: tower
bounds: [0.0, -12.0, 21.175, 2.0]
walls:
  - {start: [6.0, 0.0], end: [6.0, -4.35], height: 2.5, level: ground}
  - {start: [6.0, -5.65], end: [6.0, -10.0], height: 2.5, level: ground}
  - {start: [19.175, -6.075], end: [19.175, -3.925], height: 2.5, thickness: 0.05, level: ground}
  - {start: [16.825, -6.075], end: [16.825, -5.725], height: 2.5, thickness: 0.05, level: ground}
  - {start: [16.825, -4.275], end: [16.825, -3.925], height: 2.5, thickness: 0.05, level: ground}
  - {start: [16.825, -3.925], end: [19.175, -3.925], height: 2.5, thickness: 0.05, level: ground}
  - {start: [16.825, -6.075], end: [19.175, -6.075], height: 2.5, thickness: 0.05, level: ground}
  - {start: [19.175, -6.075], end: [19.175, -3.925], height: 2.5, thickness: 0.05, level: upper}
  - {start: [16.825, -6.075], end: [16.825, -5.725], height: 2.5, thickness: 0.05, level: upper}
  - {start: [16.825, -4.275], end: [16.825, -3.925], height: 2.5, thickness: 0.05, level: upper}
  - {start: [16.825, -3.925], end: [19.175, -3.925], height: 2.5, thickness: 0.05, level: upper}
  - {start: [16.825, -6.075], end: [19.175, -6.075], height: 2.5, thickness: 0.05, level: upper}
doors:
  - {name: "front door", lane: [charger, ground_7], posts: [[6.0, -4.4], [6.0, -5.6]], level: ground, automatic: true}
places:
  charger: {x: 2.0, y: -5.0, kind: dock, level: ground}
  ground_7: {x: 9.0, y: -5.0, level: ground}
  "007": {x: 13.0, y: -5.0, kind: station, level: ground}
  ground_9: {x: 18.0, y: -5.0, level: ground}
  rest: {x: 9.0, y: -8.5, kind: parking, level: ground}
  ground_11: {x: 13.0, y: -8.5, level: ground}
  upper_0: {x: 18.0, y: -5.0, level: upper}
  upper_1: {x: 13.0, y: -5.0, level: upper}
  ward: {x: 5.0, y: -5.0, kind: station, level: upper}
lanes:
  - [charger, ground_7]
  - [ground_7, "007"]
  - ["007", ground_9]
  - [ground_7, rest]
  - [rest, ground_11]
  - [ground_11, "007"]
  - [upper_0, upper_1]
  - [upper_1, ward]
zones:
  aisle: {lanes: [[rest, ground_11]]}
levels:
  ground: {}
  upper: {elevation: 3.5}
lifts:
  east: {places: [ground_9, upper_0], width: 2.2}
one_way:
  - [ground_7, rest]
  - [rest, ground_11]
  - [ground_11, "007"]
speed_limits:
  - {speed: 0.25, lanes: [[ground_7, "007"]]}
