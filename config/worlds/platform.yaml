# A hall, 14 x 7 m, cut in two by a conveyor. Steps lead over it at two places.
name: platform
bounds: [-7.0, -3.5, 7.0, 3.5]
walls:
  - {start: [-7.0, 3.5], end: [7.0, 3.5]}
  - {start: [-7.0, -3.5], end: [7.0, -3.5]}
  - {start: [-7.0, -3.5], end: [-7.0, 3.5]}
  - {start: [7.0, -3.5], end: [7.0, 3.5]}
boxes:
  - {name: conveyor_north, center: [0.0, 3.0], size: [0.6, 1.0, 0.5]}
  - {name: conveyor_middle, center: [0.0, 0.0], size: [0.6, 1.8, 0.5]}
  - {name: conveyor_south, center: [0.0, -3.0], size: [0.6, 1.0, 0.5]}
stairs:
  - {name: north_steps, center: [0.0, 1.7], size: [3.1, 1.5], steps: 4, rise: 0.05}
  - {name: south_steps, center: [0.0, -1.7], size: [3.1, 1.5], steps: 4, rise: 0.05}
parcels:
  - {name: crate_1, place: goods_in, mass_kg: 1.5}
places:
  north_west: {x: -2.6, y: 1.7}
  north_east: {x: 2.6, y: 1.7}
  south_west: {x: -2.6, y: -1.7}
  south_east: {x: 2.6, y: -1.7}
  middle_west: {x: -4.2, y: 0.0}
  middle_east: {x: 4.2, y: 0.0}
  goods_in: {x: -6.0, y: 0.0, yaw: 3.142, kind: station}
  goods_out: {x: 6.0, y: 0.0, kind: station}
  tools: {x: -4.8, y: -2.6, yaw: -1.571, kind: station}
  scales: {x: 4.8, y: 2.6, yaw: 1.571, kind: station}
  assembly_west: {x: -4.8, y: 2.6, kind: evacuation}
  assembly_east: {x: 4.8, y: -2.6, kind: evacuation}
lanes:
  - [north_west, north_east]
  - [south_west, south_east]
  - [north_west, middle_west]
  - [south_west, middle_west]
  - [north_east, middle_east]
  - [south_east, middle_east]
  - [middle_west, goods_in]
  - [middle_east, goods_out]
  - [middle_west, tools]
  - [middle_east, scales]
  - [middle_west, assembly_west]
  - [middle_east, assembly_east]
