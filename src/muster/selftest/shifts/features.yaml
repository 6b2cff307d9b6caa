# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

# What shifts draw. `Feature` in features.py describes the columns and the $ words.

basics:
  bays: {shelf: [west, station], bench: [west, station], desk: [east, station], dock: [west, dock]}
  robot: {capabilities: [walk]}
  team:
    learning: false
    coordination: {timing: wifi}
    motion: {speed: 1.0, battery_j: 500000, charge_w: 30000, charge_below: 0.25}
    progress:  # Short times make short runs.
      obstacle: {give_back_s: 12, alert_s: 10}
      building_fault: {reroute_s: 10, give_back_s: 14, alert_s: 10}
      teammate: {give_back_s: 14, alert_s: 10}
      other: {alert_s: 10}
      work: {alert_s: 10}
      station: {give_back_s: 10, alert_s: 10}
    skills:
      go_to: {stops: [1, 2]}
      inspect: {requires: [camera]}
      hold: {}
      charge: {}
      measure: {}
      carry_parcel: {requires: [arms], duration_s: 2, stops: [2, 2]}
      pick: {requires: [arms], duration_s: 2}
      drop: {requires: [arms], duration_s: 2, stops: [0, 1]}
  shift: {sensors: {only_odometry: true}, operator_s: [2, 5], busy_s: 0, moment_s: 20}
  work: {kind: go_to, stops: [$a]}

# The site
loop:
  world: {one_way: {any: [[], [[west_1, east_1], [east_bypass, west_bypass]]]}}
lift:
  share: 0.06
  shows: [LIFT_USED]
  moment: is in a lift
  world: {lifts: {lift: {wait_s: {any: [2, 2, 2, 15]}, travel_s: 3, width: 2.1}}}
  work: {kind: go_to, stops: [lobby]}
  events:
    - any: [null, null, null, {at: 1, order: {kind: go_to, stops: [lobby]}},
            {at: 10, failure: torque_loss, robot: $robot, duration_s: 4, when: is in a lift}]
door:
  share: 0.06
  shows: [CORRIDOR_USED]
  world:
    doors:
      - any:
          - {name: gate, lane: $corridor, width: 3, automatic: true, has_controller: true}
          - {name: gate, lane: $corridor, width: 3, automatic: true, has_controller: true, opening_s: 5}
          - {name: gate, posts: [[2.7, -1.5], [2.7, 1.5]], level: ground, is_open: true}
zone:
  shows: [CORRIDOR_USED]
  world: {zones: {aisle: {lanes: [$corridor], width: 1.4, kind: {any: [exclusive, aisle]}}}}
slow floor:
  shows: [CORRIDOR_USED]
  world:
    speed_limits: [{speed: 0.5, lanes: [$corridor], directed: $coin}]
    areas: {wet: {kind: slow, speed: 0.4, polygon: $square, level: ground}}
timed area:
  world:
    areas:
      cleaning:
        any:
          - {kind: keep_out, polygon: $square, until: $date}
          - {kind: keep_out, polygon: $square, cron: $cron, duration_s: 40, time_zone: Etc/UTC}
closing area:  # It closes while the robots work, at the first full minute of their clocks.
  is_drawn_apart: true
  share: 0.06
  shows: [DONE]
  world:
    areas: {crane: {kind: keep_out, polygon: $square, cron: $next_minute, duration_s: 15, time_zone: Etc/UTC}}
  events:
    - {at: 24, order: {kind: go_to, stops: [$a]}}
    - any: [null, {at: 8, request: estop, robot: $robot}]
restriction:
  needs: [lift]
  share: 0.1
  robot: {quantities: {width_m: {each: [0.4, 0.5]}}}
  world:
    restrictions:
      staff: {any: [{lifts: [lift], requires: [arms]}, {lanes: [[top_cabin, lobby]], max_width_m: 0.45}]}
marks:
  shows: [AREA_CROSSED, LIFT_CROSSED]
  excludes: [pairs]  # A pair with a load enters no marked area.
  robots: 3
  world:
    areas:
      shielded: {kind: no_radio, polygon: [[2.2, -1.5], [3.2, -1.5], [3.2, 1.5], [2.2, 1.5]], max_silence_s: 40}
  work: {kind: go_to, stops: [shelf, desk]}
people:
  needs: [neighbours]
  share: 0.1
  team:
    people: {any: [{}, {}, {view_deg: 200, sight_m: 4}, {separation_m: 0.8, speed: 1.2}, {field_m: 1.0}]}
    progress: {person: {alert_s: 10}}
  world:
    areas: {any: [{}, {}, {busy: {kind: slow, speed: 0.6, polygon: $square, level: ground, people: {separation_m: 0.8}}}]}
    people:
      - any:
          - {places: [shelf, bench], speed: 0.7, rests_s: 3}
          - {places: [shelf, desk], speed: 0.9, rests_s: 20}
          - {places: [bench, $far], speed: 1.2, rests_s: 8, looks: false, lingers_s: 10}
          - {places: [shelf, $far], rests_s: 8, follows_s: 15, looks: $coin}

# The team
squads: {robots: 4, share: 0.1}
witness: {share: 0.12, team: {witnesses: [{name: witness_1, squad: squad_1}]}}
absent member: {robots: 3, share: 0.12, excludes: [squads], shift: {switched_off: [$robot]}}
lan: {share: 0.1, excludes: [tuning], team: {coordination: {timing: lan}}}
neighbours: {share: 0.1, shift: {sensors: {only_odometry: false}}}
pose error: {shift: {sensors: {pose_error_m: 0.05, pose_lag_s: 0.1}}}
sizes:
  team: {body: {height_m: 1.3, pose_error_m: 0.06, pose_limit_m: 0.6, reaction_s: 0.7, deceleration: 0.7}}
  robot: {body: {radius_m: {any: [0.2, 0.25, 0.3]}}, max_speed: {any: [0.7, 1.0]}, motion: {walking_w: 400}}
learning: {team: {learning: true}}
help: {team: {help: {when: [stuck, fallen, out_of_retries], timeout_s: {any: [0, 600]}}}}
tuning:
  world: {access_m: 3.5, room_m: 0.35, planning_speed: 0.8, passing_m: 1.8}
  team:
    coordination: {schedule_capacity: 2, work_wait_s: 15, load_wait_s: 20, bid_timeout_s: 1.5, seat_patience_s: 20,
                   heartbeat_s: 0.3, election_min_s: 0.9, election_max_s: 1.5, report_s: 0.5, detection_s: 2.5,
                   lease_s: 5, lease_grace_s: 0.8, clock_drift: 0.02, voters: all}
    allocation: {weight_sum: 1, weight_max: 0.5, weight_latency: 0.5, duration_quantile: 0.6, stability_s: 1,
                 trade_budget_s: 0.02, aging_s: 60, promote_after_s: 120}
    retention: {request_days: 1}
    between_squads: {report_s: 0.8, detection_s: 3, lease_s: 5, dissolve_after_s: 60, fewest_robots: 2, most_robots: 6,
                     resize_after_s: 100, most_squads: 4}
allocator: {team: {allocation: {allocator: $allocator, allocator_timeout_s: 4}}}
forecast: {team: {coordination: {idle: forecast}}, robot: {battery: {any: [0.4, 0.7, 1.0]}}}
going home: {excludes: [forecast], team: {coordination: {idle: home}}, robot: {home: $home}}
charging:
  shows: [CHARGED]
  share: 0.17
  moment: charges
  bays: {any: [{}, {second_dock: [east, dock]}]}
  robot: {battery: {any: [0.13, 0.16, 0.2]}}
  team:
    skills: {sit_down: {}}
    motion: {idle_w: 140, battery_reserve: 0.12, charge_to: 0.9, charge_at_least: {any: [0, 0.5]},
             sit_below: {any: [0, 0.1]}, sits_on_floor: $coin}
swaps:
  shows: [CHARGED]
  excludes: [charging]
  moment: charges
  robot: {battery: {each: [0.13, 0.9, 0.2]}}
  team: {motion: {charge_w: 0, swap_s: 6, swap_by_hand: $coin}}
retreat: {share: 0.25, team: {coordination: {retreat_m: 4, dead_spot_m: {any: [2.5, 3]}}}}
vehicles:
  share: 0.06
  shows: [tasks done by vehicles]
  bays: {cart_home: [east, waypoint]}
  team:
    vda5050:
      broker: {host: localhost}
      vehicles:
        - {name: cart_1, manufacturer: simulated, serial_number: cart_1, home: cart_home, charger: cart_home,
           capabilities: [tow], quantities: {payload_kg: 50}, speed: 1.0, radius_m: 0.35, stray_m: 0.7,
           most_loads: 1, charge_below: 0.2, charge_to: 0.9, silent_s: 30, actions: {pick: pick, drop: drop, charge: startCharging}}
  work: {kind: go_to, stops: [$a], capabilities: [tow]}
slow recovery: {share: 0.1, shows: [visits], team: {progress: null}, shift: {operator_s: [25]}}

# Work
parcels: {share: 0.06, moment: carries, work: {kind: carry_parcel, stops: [$a, $b]}}
missions:
  moment: is in a later step
  work:
    steps:
      - {kind: pick, stops: [$a], retries: 1}
      - any: [{kind: confirm, duration_s: 2, timeout_s: 1000}, {kind: go_to, stops: [$a], restart_from: 1}]
      - {kind: drop, stops: [$b]}
    on_cancel: [{kind: go_to, stops: [$a]}]
    on_failure: [{kind: go_to, stops: [$a]}]
once steps:
  moment: is in a later step
  work: {steps: [{kind: go_to, stops: [$a]}, {kind: inspect, stops: [$a], duration_s: 6, once: true}]}
follow-ups:
  work:
    steps:
      - {kind: inspect, stops: [$a], name: look, optional: true, timeout_s: {any: [3, 500]}}
      - {kind: follow_up, when: {step: look, status: {any: [done, failed]}}, task: {kind: go_to, stops: [$a]}}
stations:
  moment: carries
  bays: {slot_1: [west, slot], slot_2: [west, slot]}
  team: {stations: {slot_1: {group: rack}, slot_2: {group: rack, capacity: 2, count: 1}}}
  work: {kind: carry_parcel, stops: [$a, {any: [rack, {place: slot_1, group: rack}]}]}
  events: [{request: report_station, name: slot_1, state: {any: [full, faulty, empty]}}]
standing order:
  shows: ['work: standing order']
  bays: {belt: [west, source]}
  team: {stations: {belt: {count: 1}}}
  events:
    - at: 1
      request: set_schedule
      schedule:
        name: totes
        whenever: belt
        spec: {kind: carry_parcel, stops: [{place: belt}, {place: $a}], labels: {feature: standing order}}
rounds:
  share: 0.1
  work: {kind: go_to, stops: [$a, $b], any_order: true}
  events:
    - request: set_schedule
      schedule: {name: check, after_success_s: 20, spec: {kind: go_to, stops: [{place: $a}, {place: $b}], any_order: true}}
machine:
  bays: {press: [west, machine]}
  team: {stations: {press: {reported: true}}}
  shift: {scenario: {machines: {press: {cycle_s: 5, values: {bar: 5}}}}}
  work:
    steps:
      - {kind: inspect, stops: [press], station: press}
      - {kind: go_to, stops: [shelf]}
      - {kind: command, station: press, command: cycle, name: cycle, parameters: {program: 7}, transfer: none}
      - kind: measure
        stops: [shelf]
        inputs: {bar: cycle.bar}
        when:
          any:
            - {step: cycle, value: bar, exists: true, above: 1, below: 9}
            - {step: cycle, value: bar, at_least: 6, at_most: 9}
            - {step: cycle, value: bar, equals: 5, not_equals: 4, one_of: [5, 6]}
transfers:
  moment: is in a later step
  bays: {feeder: [west, machine], chute: [east, machine]}
  team: {stations: {feeder: {reported: true, reach_m: 0.8}, chute: {reported: true, machine: sorter}}}
  shift: {scenario: {machines: {feeder: {cycle_s: 4}, chute: {cycle_s: 4}}}}
  work:
    steps:
      - {kind: go_to, stops: [feeder]}
      - {kind: command, station: feeder, command: dispense, transfer: to_robot, may_stay: true}
      - {kind: go_to, stops: [chute]}
      - {kind: command, station: chute, command: ingest, transfer: from_robot}
hand-over:
  needs: [vehicles]
  excludes: [door, building faults]  # A vehicle drives through no door.
  share: 0.1
  shows: ['work: hand-over']
  moment: carries
  events: [{at: 1, order: {kind: hand_over, stops: [$a, west_ramp, east_ramp, desk], labels: {feature: hand-over}}}]
kitting:
  share: 0.12
  bays: {table: [west, table]}
  shift: {handling: {containers: [stock at table]}}
  work: {steps: [{kind: pick, stops: [$a]}, {kind: drop, stops: [table], into: stock at table}]}
  events: [{at: 0, kind: other_loads, places: [table]}]
pairs:
  shows: [PAIR_CARRIES]
  moment: carries in a pair
  team: {skills: {carry_together: {stops: [2, 2]}}}
  world: {parcels: [{name: beam, size: [1.6, 0.12, 0.12], carriers: 2, place: west_1}]}
  events:
    - {at: 0.5, order: {kind: carry_together, stops: [west_1, east_1], robots_needed: 2, parameters: {parcel: beam}}}
    - any: [null, null, null, {at: 14, failure: torque_loss, robot: $robot, duration_s: 4, when: carries in a pair}]
coalitions:
  robot: {quantities: {payload_kg: 5}}
  work:
    any:
      - {kind: go_to, stops: [$a], robots_needed: 2, quantities: {payload_kg: 2}}
      - {kind: go_to, stops: [$a], roles: [{name: eye, capabilities: [camera]}, {name: aide, quantities: {payload_kg: 2}}]}
tools:
  robot: {quantities: {payload_kg: 5}}
  team: {tools: [lamp], skills: {inspect: {tools: [lamp], power_w: 50, needs: {payload_kg: 1}}}}
  work: {kind: inspect, stops: [$a], duration_s: 4, duration_spread_s: 1, energy_j: 500}
priorities:
  team: {skills: {inspect: {interruptible: true}}}
  work: {kind: go_to, stops: [$a], priority: {any: [10, 255]}, is_interruptible: $coin, is_critical: $coin}
time windows:
  work: {kind: go_to, stops: [$a], earliest_start_in_s: 10, deadline_in_s: 60, deadline_is_soft: true, late_cost: 2}
tied tasks:
  work: {any: [{kind: go_to, stops: [$a], predecessors: [previous]}, {kind: go_to, stops: [$a], starts_with: [previous]}]}
named robots: {work: {kind: go_to, stops: [$a], robot: $robot, exclusive: $coin, requester: office, retries: 3}}
coordinates: {work: {kind: go_to, stops: [{x: {any: [-1.2, 6.2]}, y: 0.9, yaw: 1, level: ground}]}}
measuring: {shows: [SKILL_STANDS], work: {kind: measure, stops: [$a], duration_s: {any: [8, 8, 8, 35]}}}
short sight: {needs: [parcels], share: 0.12, shows: [LOAD_CARRIED], shift: {handling: {sight_m: {any: [2.5, 4]}}}}
clumsy hands:
  needs: [parcels]
  shows: [failed grasps, wrong grasps, slipped loads]
  shift: {handling: {grasp_s: {any: [1, 4]}, release_s: {any: [1, 4]}, failed_grasps: 0.25, wrong_grasps: 0.2, slips_per_m: 0.02}}
  events: [{at: 0, kind: other_loads, places: [shelf, bench, desk]}]

# Faults. One with a duration of 0 lasts until the operator comes.
falls: {shows: [falls], events: [{failure: torque_loss, robot: $robot, duration_s: {any: [0, 0, 4]}, when: $moment}]}
kills: {shows: [crashes, stalls], events: [{failure: {any: [process_kill, process_pause]}, robot: $robot, when: $moment}]}
defects:
  shows: [robots made unfit, cameras lost]
  events: [{failure: {any: [sensor_dropout, camera_blackout]}, robot: $robot, duration_s: {any: [0, 4]}, when: $moment}]
inputs:
  shows: [inputs failed]
  events:
    - failure: {any: [input_silent, input_late, input_frozen, input_other_clock]}
      sensor: {any: [odometry, odometry, objects, objects, is_holding, battery, is_fallen, is_sitting]}
      robot: $robot
      duration_s: {any: [2, 6, 15]}
      when: $moment
detectors:
  needs: [neighbours, people]
  shows: [inputs failed]
  events:
    - failure: {any: [input_silent, input_late, input_frozen, input_other_clock]}
      sensor: {any: [neighbours, people]}
      robot: $robot
      duration_s: {any: [2, 6, 15]}
      when: $moment
cameras:
  is_drawn_apart: true
  needs: [neighbours, people]
  excludes: [detectors]  # These robots have no `people`.
  share: 0.04
  shift:
    sensors:
      any:
        - {camera: {}}
        - {camera: {height: 1.26, x: 0.05, pitch: 0.831, view_deg: 55}, scanner: true}  # A load hides its view.
        - {camera: {height: 1.6, pitch: 0.5, view_deg: 90, period_s: 0.2, delay_s: 0.4}}
camera failures:
  is_drawn_apart: true
  needs: [neighbours, people, cameras]
  share: 0.06
  shows: ['readings spoilt: camera', cameras lost]
  events:
    - any:
        - {failure: {any: [input_silent, input_late, input_frozen, input_other_clock]}, sensor: camera, robot: $robot,
           duration_s: {any: [2, 6, 15]}, when: $moment}
        - {failure: {any: [camera_blackout, camera_turned]}, robot: $robot, duration_s: {any: [4, 15, 45]}, when: $moment}
failing sightings:
  is_drawn_apart: true
  share: 0.06
  shows: ['readings spoilt: sightings']
  work: {steps: [{kind: inspect, stops: [$a], parameters: {find: dock}, optional: true}, {kind: go_to, stops: [$a]}]}
  events:  # Either robot may get that work.
    - {at: 0.5, failure: {any: [input_silent, input_frozen]}, sensor: sightings, robot: robot_1, duration_s: 60}
    - {at: 0.5, failure: {any: [input_late, input_other_clock]}, sensor: sightings, robot: robot_2, duration_s: 60}
silent source:  # The body's monitor falls silent while it reports a lost camera.
  is_drawn_apart: true
  share: 0.05
  shows: ['readings spoilt: limits']
  events:
    - {at: 2, failure: camera_blackout, robot: robot_1, duration_s: 4}
    - {at: 4, failure: input_silent, sensor: limits, robot: robot_1, duration_s: {any: [6, 15, 40]}}
failing scanner:
  is_drawn_apart: true
  share: 0.05
  shows: ['readings spoilt: scan']
  shift: {sensors: {scanner: true}}
  events:
    - failure: {any: [input_silent, input_late, input_frozen, input_other_clock]}
      sensor: scan
      robot: $robot
      duration_s: {any: [2, 6, 15]}
      when: $moment
kill with a load:
  needs: [parcels]
  shows: [crashes]
  shift: {handling: {holds_on: true}}
  events: [{failure: process_kill, robot: $robot, when: carries}]
network:
  shows: [messages cut, messages lost]
  events: [{failure: {any: [partition, message_loss]}, robot: $robot, duration_s: {any: [4, 15]}, when: $moment}]
roaming:
  shows: [messages lost without radio]
  events: [{failure: roaming, robot: $robot, severity: {any: [1, 3, 8]}, period_s: 20, duration_s: 40, when: $moment}]
dead spot: {shows: [IN_DEAD_SPOT], events: [{at: 2, failure: dead_spot, robot: $robot, lane: $corridor, severity: 1}]}
slow disks: {shows: [SLOW_DISK], events: [{failure: slow_disk, robot: $robot, severity: {any: [200, 600]}, duration_s: 20}]}
power loss: {shows: [UNTOLD_DEATH], events: [{kind: power_loss, robot: $robot, when: $moment}]}
power cut: {shows: [power cuts], events: [{kind: power_cut, seconds: {any: [2, 8]}, when: $moment}]}
carried: {shows: [robots moved by hand], events: [{kind: carried, robot: $robot, when: $moment}]}
moved loads: {needs: [parcels], shows: [loads moved by hand], events: [{at: 8, kind: load_moved, robot: $robot, when: carries}]}
crates: {shows: [NEAR_CRATES], events: [{at: 2, kind: crates, lane: $corridor}]}
building faults: {needs: [door], shows: [building faults], events: [{kind: building_fault, lift: $lift}]}
vehicle faults:
  needs: [vehicles]
  share: 0.12
  shows: [vehicle troubles, connections lost with the broker, links to the broker cut]
  events: [$vehicle_fault]

# What operators ask for
spill: {shows: ['requests: apply_site'], events: [{kind: spill, place: $place}]}
rename: {shows: ['requests: apply_site'], events: [{kind: rename, place: {any: [$a, dock, west_1]}, to: renamed}]}
clock correction: {events: [{request: set_time}, {request: set_time}]}
drill:
  bays: {any: [{}, {assembly_1: [west, evacuation], assembly_2: [east, evacuation]}]}
  events: [{request: evacuate, when: $moment}]
stop of one: {shows: [STOPPED_AT_WORK], events: [{request: estop, robot: $robot, when: $moment}]}
stop of all: {shows: [ALL_STOPPED], events: [{request: estop, when: $moment}]}
shutdown: {events: [{request: shutdown, when: $moment}]}
dismissal:
  share: 0.1
  robots: 3
  events: [{request: leave, robot: robot_2}, {any: [null, {at: 70, order: {kind: go_to, stops: [$a], robot: robot_2}}]}]
pauses: {events: [{request: {any: [pause, hold, pause_robot, send_home]}}]}
changed orders: {share: 0.25, events: [{request: {any: [cancel, amend, take_back, interrupt]}}]}
any request: {share: 0.6, events: [{request: $operation}, {request: $operation}]}
stops of both kinds:  # The release of all leaves one robot stopped, until an alert calls the operator.
  is_drawn_apart: true
  share: 0.06
  shows: ['requests: release_estop']
  events:
    - {at: {any: [4, 9]}, request: estop, robot: $robot}
    - {at: 6.5, request: estop}
    - {at: 12, request: release_estop}
requests amid trouble:  # They reach a robot just before or after it falls, falls silent or restarts.
  is_drawn_apart: true
  share: 0.25
  shows: [falls, messages cut, crashes]
  events:
    - any:
        - {at: 7, failure: torque_loss, robot: robot_1, duration_s: {any: [0, 4]}}
        - {at: 7, failure: partition, robot: robot_1, duration_s: {any: [5, 15]}}
        - {at: 7, failure: process_kill, robot: robot_1}
    - {at: {any: [5, 6.5, 7]}, request: $operation, robot: robot_1}
    - {at: {any: [6.5, 7, 7.5]}, request: $operation, robot: robot_1}
    - {at: {any: [7.5, 8.5, 10]}, request: $operation, robot: robot_1}
slow lift:  # People share it, and its controller may show the goal before the doors have closed.
  is_drawn_apart: true
  needs: [lift]
  share: 0.02
  shows: [LIFT_USED]
  events: [{at: 0, kind: slow_lift, lift: lift, busy_s: {any: [0, 8, 30]}, early_s: {any: [0, 4, 8]}}]
bad gauge:  # A process that has just started believes its first reading.
  is_drawn_apart: true
  excludes: [kills, kill with a load, power loss, power cut, shutdown, requests amid trouble, inputs]
  share: 0.1
  shows: [false charges]
  events: [{at: 9, kind: bad_gauge, robot: $robot, reading: {any: [0, 0, 1.06]}, seconds: {any: [1, 3]}}]
open hall:  # Nothing stands between the halls, so only the rule keeps a body off a closed lane.
  is_drawn_apart: true
  needs: [loop]
  excludes: [door, zone, marks]
  share: 0.06
  shows: ['requests: close_lane']
  work: {kind: go_to, stops: [shelf, desk]}
  events:
    - any:
        - {request: close_lane, a: west_1, b: east_1}
        - {request: close_lane, a: west_bypass, b: east_bypass}
timed closures:
  is_drawn_apart: true
  share: 0.06
  events:
    - {request: close_lane_until, for_s: {any: [4, 15, 40]}, when: $moment}
    - any: [null, {request: close_lane_until, a: west_1, b: east_1, for_s: {any: [4, 15]}}]

# More work. The order of the rows is part of what a seed means.
station choice:  # The near slot is emptied while a load is on its way to the far one.
  is_drawn_apart: true
  share: 0.08
  shows: [STATION_CHANGED]
  moment: carries to a group
  bays: {near_slot: [east, slot], far_slot: [west, slot], east_bin: [east, source], west_bin: [west, source]}
  team:
    stations:
      near_slot: {group: store, count: 1}
      far_slot: {group: store, capacity: 50}
      east_bin: {group: bins, capacity: 25, count: 25}
      west_bin: {group: bins, capacity: 25, count: 25}
  work: {steps: [{kind: pick, stops: [bins]}, {kind: drop, stops: [$a]}]}
  events:
    - {at: 0, order: {steps: [{kind: pick, stops: [desk]}, {kind: drop, stops: [store]}], capabilities: [camera], priority: 5}}
    - {at: 5, request: report_station, name: near_slot, state: empty, when: carries to a group}
    - any:
        - null
        - {at: 6, failure: {any: [process_kill, process_pause]}, robot: $robot, when: changes its station}
        - {at: 6, failure: {any: [torque_loss, partition]}, robot: $robot, duration_s: 4, when: changes its station}
        - {at: 6, request: estop, robot: $robot, when: changes its station}
        - {at: 6, request: report_station, name: near_slot, state: {any: [full, faulty]}, when: changes its station}
queue at a source:  # There is little other work, so that robots are free to wait.
  is_drawn_apart: true
  excludes: [going home]
  robots: 3
  share: 0.08
  shows: [SOURCE_AWAITED]
  bays: {infeed: [west, source]}
  team: {coordination: {idle: forecast}, stations: {infeed: {}}}
  shift: {open_tasks: 1}
  events:
    - at: 0
      request: set_schedule
      schedule:
        name: infeed_totes
        whenever: infeed
        spec: {kind: mission, steps: [{kind: pick, stops: [{place: infeed}]}, {kind: drop, stops: [{place: $a}]}]}
    - {request: report_station, name: infeed, state: ready, count: 1}
    - {at: {any: [25, 40]}, request: report_station, name: infeed, state: ready, count: 1}
    - {at: 55, request: report_station, name: infeed, state: ready, count: 1}
slow loads:
  is_drawn_apart: true
  share: 0.06
  moment: carries
  team: {load_kinds: {glass: {max_speed: {any: [0.3, 0.5]}, loads: {any: [[], ['spare parcel *']]}}}}
  work:
    any:
      - {kind: carry_parcel, stops: [$a, $b], load_kind: glass}
      - {steps: [{kind: pick, stops: [$a]}, {kind: drop, stops: [$b]}], load_kind: glass}
fed machine:  # Parts wait while the first is in the lathe.
  is_drawn_apart: true
  excludes: [going home]
  robots: 3
  share: 0.04
  shows: [PART_PREFETCHED]
  moment: prefetches
  bays: {blanks: [west, source], lathe: [west, machine], finished: [west, slot]}
  team:
    coordination: {idle: forecast}
    stations: {blanks: {capacity: 2}, lathe: {reported: true}, finished: {capacity: 50}}
  shift: {open_tasks: 1, scenario: {machines: {lathe: {cycle_s: 25}}}}
  events:
    - at: 0
      request: set_schedule
      schedule:
        name: turned_parts
        whenever: blanks
        spec:
          kind: mission
          steps:
            - {kind: pick, stops: [{place: blanks}]}
            - {kind: drop, stops: [{place: lathe}]}
            - {kind: command, station: lathe, command: cycle, duration_s: 25}
            - {kind: pick, stops: [{place: lathe}]}
            - {kind: drop, stops: [{place: finished}]}
    - {at: 1, request: report_station, name: blanks, state: ready, count: 2}
    - {at: 90, request: report_station, name: blanks, state: ready, count: 2}
    - any:
        - null
        - {at: 45, failure: {any: [process_kill, process_pause]}, robot: $robot, when: prefetches}
        - {at: 45, failure: {any: [torque_loss, partition]}, robot: $robot, duration_s: 4, when: prefetches}
        - {at: 45, request: estop, robot: $robot, when: prefetches}
