# The lobby of a building, 14 x 9 m, with two desks, two pillars, and people who cross it all day.
name: lobby
bounds: [-7.0, -4.5, 7.0, 4.5]
walls:
  - {start: [-7.0, 4.5], end: [7.0, 4.5]}
  - {start: [-7.0, -4.5], end: [-7.0, 4.5]}
  - {start: [7.0, -4.5], end: [7.0, 4.5]}
boxes:
  - {name: desk_west, center: [-2.6, 0.0], size: [1.8, 0.8, 1.0]}
  - {name: desk_east, center: [2.6, 0.0], size: [1.8, 0.8, 1.0]}
  - {name: pillar_north, center: [0.0, 1.6], size: [0.4, 0.4, 2.0]}
  - {name: pillar_south, center: [0.0, -1.6], size: [0.4, 0.4, 2.0]}
people:
  - {places: [north_west, south_east]}
  - {places: [south_west, north_east], speed: 0.9}
  - {places: [north_mid, middle_east, south_mid, middle_west], speed: 0.7, rests_s: 1.0}
  - {places: [lift, entrance], speed: 1.0, rests_s: 4.0}
places:
  north_west: {x: -5.2, y: 3.0, kind: evacuation}
  north_mid: {x: 0.0, y: 3.0}
  north_east: {x: 5.2, y: 3.0, kind: evacuation}
  middle_west: {x: -5.2, y: 0.0}
  middle_east: {x: 5.2, y: 0.0}
  south_west: {x: -5.2, y: -3.0, kind: evacuation}
  south_mid: {x: 0.0, y: -3.0}
  south_east: {x: 5.2, y: -3.0, kind: evacuation}
  reception: {x: -2.6, y: 1.3, yaw: -1.571, kind: station}
  post_room: {x: 2.6, y: -1.3, yaw: 1.571, kind: station}
  lift: {x: 2.6, y: 3.4, yaw: 1.571, kind: station}
  entrance: {x: -2.6, y: -3.6, yaw: -1.571, kind: station}
lanes:
  - [north_west, reception]
  - [reception, north_mid]
  - [north_west, north_mid]
  - [north_mid, lift]
  - [lift, north_east]
  - [north_mid, north_east]
  - [north_west, middle_west]
  - [middle_west, south_west]
  - [north_east, middle_east]
  - [middle_east, south_east]
  - [south_west, entrance]
  - [entrance, south_mid]
  - [south_west, south_mid]
  - [south_mid, post_room]
  - [post_room, south_east]
  - [south_mid, south_east]
