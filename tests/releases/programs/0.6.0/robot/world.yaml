name: hall
bounds: [-2, -2, 6, 2]
places: {west: {x: 0, y: 0}, east: {x: 2, y: 0}}
lanes: [[west, east]]
