# A hall and a ramp. The only way between them leads through a cold store, which has no radio.
name: cold_store
bounds: [-7.0, -4.0, 6.0, 4.0]
boxes:
  - {name: freezer_north, center: [0.0, 2.7], size: [3.0, 2.6, 2.0]}
  - {name: freezer_south, center: [0.0, -2.7], size: [3.0, 2.6, 2.0]}
areas:
  cold_store:
    kind: no_radio
    polygon: [[-1.5, -1.4], [1.5, -1.4], [1.5, 1.4], [-1.5, 1.4]]
    speed: 0.4
    max_silence_s: 90
parcels:
  - {name: crate, place: packing}
places:
  hall: {x: -4.0, y: 0.0}
  packing: {x: -4.0, y: 2.4, kind: station}
  office: {x: -4.0, y: -2.4, kind: station}
  shelf: {x: 0.0, y: 0.0, yaw: 1.571, kind: station}
  yard: {x: 3.5, y: 0.0}
  ramp: {x: 4.0, y: 2.0, kind: station}
  exit_north: {x: -6.0, y: 2.4, kind: evacuation}
  exit_mid: {x: -6.0, y: 0.0, kind: evacuation}
  exit_south: {x: -6.0, y: -2.4, kind: evacuation}
lanes:
  - [hall, packing]
  - [hall, office]
  - [hall, shelf]
  - [shelf, yard]
  - [yard, ramp]
  - [packing, exit_north]
  - [hall, exit_mid]
  - [office, exit_south]
