# What does bad Wi-Fi cost a team of four G1s in the warehouse? Every combination is run.
title: Four robots on bad Wi-Fi
site: warehouse
robots: 4
workload:
  rates:
    - {kind: inspect, per_hour: 180, places: [shelf]}
    - {kind: carry_parcel, per_hour: 120, places: [shelf, station], deadline_s: 180}
duration_s: 900
axes:
  loss: [0, 0.2, 0.4]
seeds: 4
