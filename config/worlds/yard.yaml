# A building site of 12 x 8 m with two beams to be carried, and a stack of bricks in its middle.
name: yard
bounds: [-6.0, -4.0, 6.0, 4.0]
boxes:
  - {name: bricks, center: [0.0, 0.0], size: [1.6, 1.0, 0.9]}
parcels:
  - {name: beam_1, place: store_north, mass_kg: 6.0, size: [2.2, 0.12, 0.12], carriers: 2}
  - {name: beam_2, place: store_south, mass_kg: 8.0, size: [2.2, 0.12, 0.12], carriers: 2}
places:
  north_west: {x: -4.5, y: 2.4, kind: evacuation}
  north_mid: {x: 0.0, y: 2.4}
  north_east: {x: 4.5, y: 2.4, kind: evacuation}
  south_west: {x: -4.5, y: -2.4, kind: evacuation}
  south_mid: {x: 0.0, y: -2.4}
  south_east: {x: 4.5, y: -2.4, kind: evacuation}
  store_north: {x: -2.2, y: 2.4, kind: station}
  store_south: {x: -2.2, y: -2.4, kind: station}
  frame: {x: 4.0, y: 0.0, yaw: 0.0, kind: station}
  gate: {x: -4.8, y: 0.0, kind: station}
lanes:
  - [north_west, store_north]
  - [store_north, north_mid]
  - [north_mid, north_east]
  - [south_west, store_south]
  - [store_south, south_mid]
  - [south_mid, south_east]
  - [north_west, gate]
  - [gate, south_west]
  - [north_east, frame]
  - [frame, south_east]
