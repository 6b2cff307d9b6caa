# `muster import` makes such a file from a map of your site.
name: press_shop
bounds: [-6, -5, 6, 4]
places:
  blank_1: {x: -2, y: 2, yaw: 1.57, kind: station}
  blank_2: {x: -4, y: 0, yaw: 3.14, kind: station}
  press: {x: 2, y: 2, yaw: 1.57, kind: station}
  tray_1: {x: 0, y: 2, yaw: 1.57, kind: station}
  tray_2: {x: -4, y: 2, yaw: 2.36, kind: station}
  waiting_bay: {x: 4.5, y: 0}
  west: {x: -2, y: 0}
  middle: {x: 0, y: 0}
  east: {x: 2, y: 0}
  south_west: {x: -2, y: -3, kind: evacuation}
  south: {x: 0, y: -3, kind: evacuation}
  south_east: {x: 2, y: -3, kind: evacuation}
lanes:
  - [blank_1, west]
  - [blank_2, west]
  - [press, east]
  - [tray_1, middle]
  - [tray_2, west]
  - [waiting_bay, east]
  - [west, middle]
  - [middle, east]
  - [west, south_west]
  - [middle, south]
  - [east, south_east]
parcels:
  - {name: part_1, place: blank_1}
  - {name: part_2, place: blank_2}
