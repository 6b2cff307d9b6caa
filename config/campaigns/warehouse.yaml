# How many robots does the warehouse need for 150 tasks an hour, and does bad Wi-Fi change that?
title: Robots for the warehouse
site: warehouse
workload:
  rates:
    - {kind: inspect, per_hour: 90, places: [shelf]}
    - {kind: carry_parcel, per_hour: 60, places: [shelf, station], deadline_s: 180}
duration_s: 600
axes:
  robots: [1, 2, 3, 4]
  loss: [0, 0.2]
seeds: 5
goal:
  at_most: {wait_p95_s: 90, missed_deadlines: 0.05}
