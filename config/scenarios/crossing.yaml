# The world file marks the cold store. One robot at a time enters it, so the others keep a leader.
title: A robot carries a crate through a store without radio, and another works in there
team: cold_store
time_limit_s: 240
tasks:
  - {name: ship-crate, at: 1, kind: carry_parcel, stops: [packing, ramp], parameters: {parcel: crate}}
  - {name: look-at-shelf, at: 20, kind: inspect, stops: [shelf]}
  - {name: look-at-office, at: 22, kind: inspect, stops: [office]}
faults:
  - {at: 24, target: g1_3, failure: roaming, severity: 1.5, period_s: 60}
