/**/skills:
  ros__parameters:
    least_battery: 0.05
/**:
  ros__parameters:
    transform_timeout: 0.1  # of the localiser
