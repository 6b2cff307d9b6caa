# How many G1s does the warehouse need for 300 tasks an hour, and what holds fewer back?
title: Robots for 300 tasks an hour
site: warehouse
workload:
  rates:
    - {kind: inspect, per_hour: 180, places: [shelf]}
    - {kind: carry_parcel, per_hour: 120, places: [shelf, station], deadline_s: 180}
duration_s: 1500
axes:
  robots: [1, 2, 3, 4, 5, 6, 7, 8]
search: true
seeds: 4
goal:
  at_most: {wait_p95_s: 60, missed_deadlines: 0.05}
