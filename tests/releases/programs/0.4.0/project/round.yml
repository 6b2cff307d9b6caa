steps:
  - {kind: go_to, stops: [north]}
  - {kind: confirm, timeout_s: 10m}
  - {kind: inspect, stops: [bench]}
labels: {ward: B2}
