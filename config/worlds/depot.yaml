# A hall and a store room of 12 x 8 m together, with two sliding doors between them.
name: depot
bounds: [-6.0, -4.0, 6.0, 4.0]
walls:
  - {start: [-6.0, -4.0], end: [6.0, -4.0]}
  - {start: [6.0, -4.0], end: [6.0, 4.0]}
  - {start: [6.0, 4.0], end: [-6.0, 4.0]}
  - {start: [-6.0, 4.0], end: [-6.0, -4.0]}
  - {start: [1.0, -4.0], end: [1.0, -2.65]}
  - {start: [1.0, -1.35], end: [1.0, 1.35]}
  - {start: [1.0, 2.65], end: [1.0, 4.0]}
doors:
  - {name: north_door, lane: [hall_north, store_north], width: 1.3}
  - {name: south_door, lane: [hall_south, store_south], width: 1.3}
parcels:
  - {name: crate_1, place: rack_north, mass_kg: 1.5}
  - {name: crate_2, place: rack_south, mass_kg: 1.0}
places:
  hall_north: {x: -0.4, y: 2.0}
  hall_south: {x: -0.4, y: -2.0}
  hall_west: {x: -3.0, y: 0.0}
  store_north: {x: 2.4, y: 2.0}
  store_south: {x: 2.4, y: -2.0}
  rack_north: {x: 4.6, y: 2.0, kind: station}
  rack_south: {x: 4.6, y: -2.0, kind: station}
  dispatch: {x: -5.0, y: 2.0, yaw: 3.142, kind: station}
  workshop: {x: -5.0, y: -2.0, yaw: 3.142, kind: station}
  assembly_north: {x: -3.0, y: 3.2, kind: evacuation}
  assembly_south: {x: -3.0, y: -3.2, kind: evacuation}
lanes:
  - [hall_north, store_north]
  - [hall_south, store_south]
  - [hall_north, hall_south]
  - [hall_north, hall_west]
  - [hall_south, hall_west]
  - [hall_west, dispatch]
  - [hall_west, workshop]
  - [hall_north, dispatch]
  - [hall_south, workshop]
  - [store_north, store_south]
  - [store_north, rack_north]
  - [store_south, rack_south]
  - [rack_north, rack_south]
  - [dispatch, assembly_north]
  - [workshop, assembly_south]
