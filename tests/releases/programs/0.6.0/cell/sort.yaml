steps:
  - {kind: pick, stops: [blanks]}
  - {kind: drop, stops: [press]}
  - {kind: go_to, stops: [waiting_bay]}
  - {kind: command, name: cycle, station: press, command: cycle}
  - {kind: pick, stops: [press]}
  - {kind: drop, stops: [tray_1], when: {step: cycle, value: force_kn, at_most: 45}}
  - {kind: drop, stops: [tray_2], when: {step: cycle, value: force_kn, above: 45}}
