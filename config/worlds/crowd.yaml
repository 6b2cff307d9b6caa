# A packing room, 12 x 9 m, in which three people work. A shelf hides one aisle from the other.
name: crowd
bounds: [-6.0, -4.5, 6.0, 4.5]
walls:
  - {start: [-6.0, 4.5], end: [6.0, 4.5]}
  - {start: [6.0, -4.5], end: [6.0, 4.5]}
boxes:
  - {name: shelf, center: [1.4, 0.0], size: [2.4, 0.6, 1.8]}
  - {name: table, center: [5.3, 1.6], size: [0.8, 1.6, 0.9]}
people:
  - {places: [north_door, south_door], speed: 0.8, rests_s: 3.0}
  - {places: [office, packing], rests_s: 35.0}
  - {places: [north_mid, south_mid, south_west], speed: 1.1, rests_s: 3.0, looks: false}
places:
  north_west: {x: -4.0, y: 1.6, kind: evacuation}
  north_cross: {x: -2.2, y: 1.6}
  north_mid: {x: -0.6, y: 1.6}
  packing: {x: 4.0, y: 1.6, kind: station}
  office: {x: 4.6, y: 3.8}
  north_door: {x: -2.2, y: 3.8}
  south_west: {x: -4.0, y: -1.6, yaw: 3.142, kind: station}
  south_cross: {x: -2.2, y: -1.6}
  south_mid: {x: -0.6, y: -1.6}
  south_east: {x: 4.0, y: -1.6, kind: evacuation}
  south_door: {x: -2.2, y: -3.8}
lanes:
  - [north_west, north_cross]
  - [north_cross, north_mid]
  - [north_mid, packing]
  - [packing, office]
  - [south_west, south_cross]
  - [south_cross, south_mid]
  - [south_mid, south_east]
  - [north_door, north_cross]
  - [north_cross, south_cross]
  - [south_cross, south_door]
  - [north_mid, south_mid]
  - [packing, south_east]
