# Alert rules for Prometheus: name this file under `rule_files`. See docs/reference/metrics.md.
groups:
  - name: muster
    rules:
      - alert: MusterDashboardDown
        expr: up{job="muster"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: 'The dashboard at {{ $labels.instance }} cannot be scraped'
          description: 'Check that `muster dashboard` runs.'
      - alert: MusterNoLeader
        expr: muster_team_up == 0 unless muster_team_shut_down == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'The team has no leader'
          description: 'Bring a majority of the members back; `muster status` shows who is missing.'
      - alert: MusterRobotSilent
        expr: muster_robot_up == 0 unless ignoring (robot) muster_team_shut_down == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.robot }} is not heard'
          description: 'Check its power and its network.'
      - alert: MusterRobotStopped
        expr: muster_robot_stopped == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'An emergency stop holds {{ $labels.robot }}'
          description: 'When it is safe, run `muster estop --release`.'
      - alert: MusterVehicleStopped
        expr: muster_vehicle_stopped == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'An emergency stop holds {{ $labels.vehicle }}'
          description: 'When it is safe, run `muster estop --release`.'
      - alert: MusterRobotUnfit
        expr: muster_robot_fit == 0 unless muster_robot_stopped == 1 unless ignoring (robot) muster_team_shut_down == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.robot }} cannot work'
          description: '`muster explain {{ $labels.robot }}` gives the cause.'
      - alert: MusterBatteryLow
        expr: muster_robot_battery_ratio < 0.1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: 'The battery of {{ $labels.robot }} is below 10%'
          description: 'Check that it can reach a working dock.'
      - alert: MusterEvacuation
        expr: muster_team_evacuating == 1
        labels: {severity: critical}
        annotations:
          summary: 'The site is being evacuated'
          description: 'The robots work again when an operator ends the evacuation.'
      - alert: MusterHelpWanted
        expr: muster_help_requests > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'A robot waits for a person'
          description: '`muster assist list` shows the requests.'
      - alert: MusterStationUnusable
        expr: muster_station_state{state=~"faulty|unknown"} == 1 and ignoring (state) muster_station_waiting_tasks > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Tasks wait for {{ $labels.station }}, which is {{ $labels.state }}'
          description: 'Check its equipment and its link.'
      - alert: MusterLoadLost
        expr: muster_loads{location="unknown"} > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'The team does not know where a load is'
          description: '`muster loads` shows where it was last.'
      - alert: MusterTasksFailing
        expr: increase(muster_tasks_ended_total{state="failed"}[15m]) >= 3
        labels: {severity: warning}
        annotations:
          summary: 'Three or more tasks have failed in 15 minutes'
          description: '`muster tasks` shows why.'
      - alert: MusterTaskWaiting
        expr: muster_task_longest_wait_seconds > 1800 unless muster_team_paused == 1 unless muster_team_shut_down == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'A task has waited for more than 30 minutes'
          description: '`muster explain TASK` gives the cause.'
