name: shop
bounds: [-5, -5, 5, 4]
places:
  source: {x: -2, y: 2, yaw: 1.57}
  machine: {x: 2, y: 2, yaw: 1.57}
  west: {x: -2, y: 0}
  east: {x: 2, y: 0}
  home: {x: -2, y: -3}
lanes: [[source, west], [machine, east], [west, east], [west, home]]
