/**/skills:
  ros__parameters:
    points_mount: 0, 0, 1.2, 180deg, 0, 0  # x, y, z, roll, pitch, yaw
    own_parts: ['0, -0.3, 0.6, 0.4, 0.3, 1.2']  # a box in the base frame: lowest x, y, z, then highest
skills:
  ros__parameters:
    rate_hz: 30
