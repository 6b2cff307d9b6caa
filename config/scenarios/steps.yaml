# The conveyor has steps over it at two places: when one is blocked, the others go over by the other.
title: Robots carry and inspect across steps, and take another flight when one is blocked
team: platform
time_limit_s: 240
tasks:
  - {name: fetch-crate, at: 1, kind: carry_parcel, stops: [goods_in, goods_out], parameters: {parcel: crate_1}}
  - {name: look-at-tools, at: 1, kind: inspect, stops: [tools]}
  - {name: look-at-scales, at: 1, kind: inspect, stops: [scales]}
  - {name: across, at: 8, kind: go_to, stops: [middle_west, middle_east]}
faults:
  - {at: 12, target: g1_1, failure: blocked_aisle, lane: [north_west, north_east]}
