steps:
  - {kind: pick, stops: [source]}
  - {kind: drop, stops: [machine]}
  - {kind: command, station: machine, command: dispense, duration_s: 200}
