# The world of `muster init --job totes`, with two people who use the same lanes as the robots.
name: store
bounds: [-6, -5, 6, 4]
places:
  conveyor: {x: -4, y: 0, yaw: 3.14, kind: station}
  slot_1: {x: 0, y: 2, yaw: 1.57, kind: station}
  slot_2: {x: 2, y: 2, yaw: 1.57, kind: station}
  slot_3: {x: 4, y: 0, yaw: 0, kind: station}
  west: {x: -2, y: 0}
  middle: {x: 0, y: 0}
  east: {x: 2, y: 0}
  south_west: {x: -2, y: -3, kind: evacuation}
  south: {x: 0, y: -3, kind: evacuation}
  south_east: {x: 2, y: -3, kind: evacuation}
lanes:
  - [conveyor, west]
  - [slot_1, middle]
  - [slot_2, east]
  - [slot_3, east]
  - [west, middle]
  - [middle, east]
  - [west, south_west]
  - [middle, south]
  - [east, south_east]
parcels:
  - {name: tote_1, place: conveyor}
people:
  - {places: [slot_2, conveyor], rests_s: 5}
  - {places: [slot_3, west, slot_1], speed: 1.0, rests_s: 5}
