# A corridor of 24 x 7 m, in which a person walks up and down.
name: corridor
bounds: [-12.0, -3.5, 12.0, 3.5]
walls:
  - {start: [-12.0, 3.5], end: [12.0, 3.5]}
  - {start: [-12.0, -3.5], end: [12.0, -3.5]}
people:
  - {places: [middle, east], speed: 0.5, rests_s: 4.0}
places:
  west: {x: -10.0, y: 0.0}
  middle: {x: -3.0, y: 0.0}
  east: {x: 7.0, y: 0.0}
  exit: {x: 10.0, y: 0.0, kind: evacuation}
lanes: [[west, middle], [middle, east], [east, exit]]
