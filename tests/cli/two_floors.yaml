# Robots park on the ground floor; the ward upstairs lies behind an automatic door.
name: two_floors
bounds: [-2, -5, 12, 5]
levels: {ground: {elevation: 0}, top: {elevation: 4}}
walls:
  - {start: [4, -5], end: [4, -0.9], level: top}
  - {start: [4, 5], end: [4, 0.9], level: top}
doors:
  - {name: ward_door, posts: [[4, -0.9], [4, 0.9]], level: top, automatic: true}
places:
  park_1: {x: 0, y: -3, kind: parking}
  park_2: {x: 0, y: 0, kind: parking}
  park_3: {x: 0, y: 3, kind: parking}
  store: {x: 9, y: -4, kind: station}
  desk: {x: 9, y: 4, kind: station}
  hall: {x: 5, y: 0}
  cabin_ground: {x: 10, y: 0}
  cabin_top: {x: 10, y: 0, level: top}
  ward: {x: 1, y: 0, kind: station, level: top}
lanes:
  - [park_1, hall]
  - [park_2, hall]
  - [park_3, hall]
  - [store, hall]
  - [desk, hall]
  - [hall, cabin_ground]
  - [cabin_top, ward]
lifts:
  lift: {places: [cabin_ground, cabin_top], wait_s: 2, travel_s: 2}
