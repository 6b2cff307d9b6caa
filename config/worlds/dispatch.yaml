# A hall of 14 x 8 m. One long lane joins a store in the west to a packing bench in the east, with room beside it
# at the two places where a vehicle is loaded and unloaded. Humanoids have lanes of their own along the north wall.
name: dispatch
bounds: [-7.0, -4.0, 7.0, 4.0]
boxes:
  - {name: rack, center: [-6.4, 1.0], size: [0.6, 2.4, 1.6]}
  - {name: pallets, center: [0.0, 0.7], size: [2.4, 1.0, 0.9]}
  - {name: bench, center: [6.4, 1.0], size: [0.6, 2.4, 0.8]}
parcels:
  - {name: parcel_1, place: store, mass_kg: 1.0}
places:
  garage: {x: 0.0, y: -3.3, yaw: 1.571, kind: parking}
  south_mid: {x: 0.0, y: -1.8}
  load: {x: -3.0, y: -1.8, kind: station}
  unload: {x: 3.0, y: -1.8, kind: station}
  south_west: {x: -5.0, y: -1.8}
  south_east: {x: 5.0, y: -1.8}
  store: {x: -5.0, y: 1.0, yaw: 3.142, kind: station}
  packing: {x: 5.0, y: 1.0, kind: station}
  north_west: {x: -5.0, y: 2.8, kind: evacuation}
  north_mid: {x: 0.0, y: 2.8, kind: evacuation}
  north_east: {x: 5.0, y: 2.8, kind: evacuation}
lanes:
  - [garage, south_mid]
  - [south_west, load]
  - [load, south_mid]
  - [south_mid, unload]
  - [unload, south_east]
  - [south_west, store]
  - [store, north_west]
  - [north_west, north_mid]
  - [north_mid, north_east]
  - [north_east, packing]
  - [packing, south_east]
