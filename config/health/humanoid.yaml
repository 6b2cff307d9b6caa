# When a humanoid does less than its best: docs/reference/health.md. Facts that nobody tells are no faults.
faults:
  computer_hot: {fact: computer/temperature, above: 90, clears_at: 80, for_s: 5}
  computer_heating_up: {fact: computer/temperature, above: 100, clears_at: 85, for_s: 2, within_s: 60}
  memory_short: {fact: computer/memory, above: 0.97, clears_at: 0.9, for_s: 5}
  battery_hot: {fact: battery/temperature, above: 50, clears_at: 45, for_s: 5}
  battery_heating_up: {fact: battery/temperature, above: 60, clears_at: 50, for_s: 2, within_s: 60}
  about_to_fail: {any: [computer_heating_up, battery_heating_up]}
  battery_burning: {fact: battery/temperature, above: 70, clears_at: 50}
modes:
  - {mode: reduced, when: [computer_hot, memory_short, battery_hot], speed_factor: 0.7}
  - {mode: limp, when: [about_to_fail], speed_factor: 0.5, loses: all}
  - {mode: safe_hold, when: [battery_burning], speed_factor: 0}
