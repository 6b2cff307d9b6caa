# A hall of 12 m by 8 m with one shelf. `muster import` makes such a file from a map of your site.
name: hall
bounds: [-6, -4, 6, 4]
boxes:
  - {name: shelf, center: [0, 0], size: [4, 0.8, 1.6]}
places:
  entrance: {x: -4, y: 0}
  north_west: {x: -4, y: 2}
  north: {x: 0, y: 2}
  north_east: {x: 4, y: 2}
  bench: {x: 4, y: 0}
  south_east: {x: 4, y: -2, kind: evacuation}
  south: {x: 0, y: -2}
  south_west: {x: -4, y: -2, kind: evacuation}
lanes:
  - [entrance, north_west]
  - [north_west, north]
  - [north, north_east]
  - [north_east, bench]
  - [bench, south_east]
  - [south_east, south]
  - [south, south_west]
  - [south_west, entrance]
