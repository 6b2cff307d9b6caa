steps:
  - {kind: go_to, stops: [machine]}
  - {kind: command, station: machine, command: dispense, parameters: {parcel: can}}
  - {kind: go_to, stops: [east]}
  - {kind: confirm}
