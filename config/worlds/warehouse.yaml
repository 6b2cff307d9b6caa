# A warehouse hall of 14 x 10 m: three aisles of 2.6 m between two rows of shelves, stations on the west side,
# docks on the east side. Lanes form loops, so that a fallen robot never cuts anything off.
name: warehouse
bounds: [-7.0, -5.0, 7.0, 5.0]
walls:
  - {start: [-7.0, -5.0], end: [7.0, -5.0]}
  - {start: [7.0, -5.0], end: [7.0, 5.0]}
  - {start: [7.0, 5.0], end: [-7.0, 5.0]}
  - {start: [-7.0, 5.0], end: [-7.0, -5.0]}
boxes:
  - {name: shelf_a, center: [-2.2, 1.7], size: [3.2, 0.6, 1.6]}
  - {name: shelf_b, center: [2.6, 1.7], size: [3.2, 0.6, 1.6]}
  - {name: shelf_c, center: [-2.2, -1.7], size: [3.2, 0.6, 1.6]}
  - {name: shelf_d, center: [2.6, -1.7], size: [3.2, 0.6, 1.6]}
parcels:
  - {name: parcel_1, place: pick_north, mass_kg: 1.0}
  - {name: parcel_2, place: pick_south, mass_kg: 1.5}
  - {name: parcel_3, place: pick_middle, mass_kg: 1.0}
places:
  # junctions, west to east, on the three aisles: north (y = 3.4), middle (0), south (-3.4)
  north_west: {x: -4.8, y: 3.4, kind: evacuation}
  north_mid: {x: 0.2, y: 3.4, kind: evacuation}
  north_east: {x: 5.2, y: 3.4}
  middle_west: {x: -4.8, y: 0.0}
  middle_mid: {x: 0.2, y: 0.0}
  middle_east: {x: 5.2, y: 0.0}
  south_west: {x: -4.8, y: -3.4, kind: evacuation}
  south_mid: {x: 0.2, y: -3.4, kind: evacuation}
  south_east: {x: 5.2, y: -3.4}
  # shelf faces, seen from the aisles
  shelf_a_north: {x: -2.2, y: 3.2, yaw: -1.571, kind: shelf}
  shelf_a_south: {x: -2.2, y: 0.4, yaw: 1.571, kind: shelf}
  shelf_b_north: {x: 2.6, y: 3.2, yaw: -1.571, kind: shelf}
  shelf_b_south: {x: 2.6, y: 0.4, yaw: 1.571, kind: shelf}
  shelf_c_north: {x: -2.2, y: -0.4, yaw: -1.571, kind: shelf}
  shelf_c_south: {x: -2.2, y: -3.2, yaw: 1.571, kind: shelf}
  shelf_d_north: {x: 2.6, y: -0.4, yaw: -1.571, kind: shelf}
  shelf_d_south: {x: 2.6, y: -3.2, yaw: 1.571, kind: shelf}
  # stations on the west wall, picks and docks on the east side
  station_1: {x: -6.0, y: 2.0, yaw: 3.142, kind: station}
  station_2: {x: -6.0, y: -2.0, yaw: 3.142, kind: station}
  pick_north: {x: 6.0, y: 3.4, kind: station}
  pick_middle: {x: 6.0, y: 0.0, kind: station}
  pick_south: {x: 6.0, y: -3.4, kind: station}
  dock_north: {x: 6.2, y: 1.7, yaw: 3.142, kind: dock}
  dock_south: {x: 6.2, y: -1.7, yaw: 3.142, kind: dock}
lanes:
  - [north_west, shelf_a_north]
  - [shelf_a_north, north_mid]
  - [north_mid, shelf_b_north]
  - [shelf_b_north, north_east]
  - [middle_west, shelf_a_south]
  - [shelf_a_south, middle_mid]
  - [middle_mid, shelf_b_south]
  - [shelf_b_south, middle_east]
  - [middle_west, shelf_c_north]
  - [shelf_c_north, middle_mid]
  - [middle_mid, shelf_d_north]
  - [shelf_d_north, middle_east]
  - [south_west, shelf_c_south]
  - [shelf_c_south, south_mid]
  - [south_mid, shelf_d_south]
  - [shelf_d_south, south_east]
  - [north_west, middle_west]
  - [middle_west, south_west]
  - [north_mid, middle_mid]
  - [middle_mid, south_mid]
  - [north_east, middle_east]
  - [middle_east, south_east]
  - [station_1, north_west]
  - [station_1, middle_west]
  - [station_2, middle_west]
  - [station_2, south_west]
  - [pick_north, north_east]
  - [pick_middle, middle_east]
  - [pick_south, south_east]
  - [dock_north, north_east]
  - [dock_north, middle_east]
  - [dock_south, middle_east]
  - [dock_south, south_east]
