# Two levels. The ground floor is drawn at 0.1 m per pixel; the upper one at 0.05, and shifted.
name: tower
coordinate_system: reference_image
levels:
  ground:
    elevation: 0
    fiducials:
      - [0, 0, north_west]
      - [200, 100, south_east]
    measurements:
      - [0, 1, {distance: [3, 20]}]
    vertices:
      - [0, 0, 0, ""]
      - [200, 0, 0, ""]
      - [60, 0, 0, ""]
      - [60, 44, 0, ""]
      - [60, 56, 0, ""]
      - [60, 100, 0, ""]
      - [20, 50, 0, charger, {is_charger: [4, true], is_parking_spot: [4, true]}]
      - [90, 50, 0, ""]
      - [130, 50, 0, "007"]
      - [180, 50, 0, ""]
      - [90, 85, 0, rest, {is_parking_spot: [4, true]}]
      - [130, 85, 0, ""]
      - [20, 10, 0, mop_a]
      - [40, 10, 0, mop_b]
    walls:
      - [2, 3, {}]
      - [4, 5, {}]
    doors:
      - [3, 4, {name: [1, front door], type: [1, hinged]}]
    lanes:
      - [6, 7, {bidirectional: [4, true], graph_idx: [2, 0]}]
      - [7, 8, {bidirectional: [4, true], graph_idx: [2, 0], speed_limit: [3, 0.25]}]
      - [8, 9, {bidirectional: [4, true], graph_idx: [2, 0]}]
      - [7, 10, {bidirectional: [4, false], graph_idx: [2, 0]}]
      - [10, 11, {bidirectional: [4, false], graph_idx: [2, 0], mutex: [1, aisle]}]
      - [11, 8, {bidirectional: [4, false], graph_idx: [2, 0]}]
      - [12, 13, {bidirectional: [4, true], graph_idx: [2, 1]}]
    models:
      - {model_name: Desk, name: desk, x: 10, y: 90, yaw: 0, z: 0}
  upper:
    elevation: 3.5
    fiducials:
      - [100, 40, north_west]
      - [500, 240, south_east]
    vertices:
      - [460, 140, 0, ""]
      - [360, 140, 0, ""]
      - [200, 140, 0, ward]
    lanes:
      - [0, 1, {bidirectional: [4, true], graph_idx: [2, 0]}]
      - [1, 2, {bidirectional: [4, true], graph_idx: [2, 0]}]
lifts:
  east:
    x: 180
    y: 50
    yaw: 0
    width: 2.4
    depth: 2.2
    reference_floor_name: ground
    doors:
      west_side: {x: -1.2, y: 0, width: 1.4, door_type: 2, motion_axis_orientation: 1.57}
    level_doors:
      ground: [west_side]
      upper: [west_side]
