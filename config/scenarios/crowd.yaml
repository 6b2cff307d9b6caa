# One person crosses the aisle, one stands on a stop, and one comes round a shelf without looking.
title: Two robots work among people, wait for an occupied stop, and one is jostled
team: crowd
time_limit_s: 180
tasks:
  - {name: look-at-packing, at: 1, kind: inspect, stops: [packing], robot: g1_1}
  - {name: across, at: 1, kind: go_to, stops: [south_west], robot: g1_2}
faults:
  - {at: 10, target: g1_2, failure: push, severity: 20}
