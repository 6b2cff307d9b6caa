# The press is kept for this task until it is unloaded, even if another robot takes the task over.
steps:
  - {kind: pick, stops: [blanks]}
  - {kind: drop, stops: [press]}
  - {kind: go_to, stops: [waiting_bay]}  # Stand clear. The press's own guards must enforce that.
  # A command is never sent twice.
  - {kind: command, name: cycle, station: press, command: cycle, parameters: {program: 7}}
  - {kind: pick, stops: [press]}
  - {kind: drop, stops: [finished]}
