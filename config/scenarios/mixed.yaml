# One order for three: the auction chooses the loader, the vehicle and the unloader. The vehicle speaks VDA 5050.
title: A humanoid loads a parcel onto a vehicle, and another one unloads it
team: mixed
time_limit_s: 180
tasks:
  - {name: parcel, at: 3, kind: hand_over, stops: [store, load, unload, packing]}
faults:
  # The loader dies while the vehicle is on its way. If it has spoken for the vehicle, another robot takes over.
  - {at: 24, target: g1_1, failure: process_kill, restart_after_s: 7}
