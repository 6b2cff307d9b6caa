name: room
bounds: [-5, -4, 5, 4]
places:
  middle: {x: 0, y: 0}
  bench: {x: -3, y: 0, kind: station}
  corner: {x: 0, y: -2.5, kind: evacuation}
  dock: {x: 3, y: 0, yaw: 0, kind: dock}
lanes: [[bench, middle], [corner, middle], [dock, middle]]
