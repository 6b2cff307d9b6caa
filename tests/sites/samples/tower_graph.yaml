building_name: tower
doors:
  gate:
    endpoints: [[3.0, -0.6], [3.0, 0.6]]
    map: L1
lifts:
  east: {position: [10.0, 0.0, 0.0], dims: [2.4, 2.2]}
levels:
  L2:
    vertices:
      - [10.0, 0.0, {name: '', lift: east}]
      - [4.0, 0.0, {name: ward}]
    lanes:
      - [0, 1, {}]
      - [1, 0, {}]
  L1:
    vertices:
      - [0.123456789, 0.0, {name: charger, is_charger: true}]
      - [6.0, 0.0, {name: ''}]
      - [10.0, 0.0, {name: '', lift: east}]
    lanes:
      - [0, 1, {door_name: gate, speed_limit: 0.3}]
      - [1, 0, {door_name: gate}]
      - [1, 2, {}]
      - [2, 1, {}]
