# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The alerts by code, each with its cause and its remedy."""

from muster.core.catalogue.rows import AlertKind

TEAM_ALERTS = {
    'broker_unreachable': AlertKind(
        "No member has reached the [vehicles'](docs/reference/vehicles.md) broker for 10 s",
        'Start the broker again. Until then vehicles keep their floor and the tasks that they '
        'have begun',
    ),
    'dead_spot': AlertKind(
        'A robot has [lost its radio](docs/reference/radio.md#dead-spots) at a place that is not '
        'marked',
        'Fetch a robot that still stands there. Add an access point, or [mark the '
        'area](docs/reference/radio.md#marked-areas-and-lifts). Consider `retreat_m`',
    ),
    'evacuation_incomplete': AlertKind(
        'Robots do not reach their evacuation places. It names each with the cause',
        'Resume, lift or carry away the robots that it names, or [mark '
        'places](docs/reference/operations.md#evacuate-the-site) for them',
        level='critical',
    ),
    'floor_blocked': AlertKind(
        'An [obstruction or a barrier](docs/design/progress.md#blocked-work-goes-back) has '
        'blocked a robot. The alert lasts until it moves',
        'Restart, lift, repair or resume the robot that it names. Or switch it off, carry it '
        'away and [clear its floor](docs/guides/troubleshooting.md#clear-the-floor-of-a-robot)',
    ),
    'member_unheard': AlertKind(
        'The robots that it names have never reported a position, and hold their `start`; raised '
        'after 10 s',
        'Start the robot and its driver, or take it away and [clear its '
        'floor](docs/guides/troubleshooting.md#clear-the-floor-of-a-robot)',
    ),
    'outcome_unknown': AlertKind(
        'A `once` step was cut short',
        'Find out whether the step took effect, and [say '
        'so](docs/reference/missions.md#steps-that-run-once)',
    ),
    'pose_doubted': AlertKind(
        'The position of the robots that it names has jumped, is too uncertain, or disagrees '
        'with the ledger',
        'See where the robot stands, and [locate it](docs/reference/bodies.md#localisation)',
    ),
    'restored_tasks': AlertKind(
        'Tasks that were open in a [backup](docs/guides/maintenance.md) wait for an operator',
        'Check whether each task was done after the [backup](docs/guides/maintenance.md), then '
        '`muster interrupt TASK --resume` or `muster cancel TASK`',
    ),
    'robot_down': AlertKind(
        'A robot has been silent, fallen or unfit for 30 s, and has blocked nobody',
        'Restart, lift, repair or resume the robot that it names. Or switch it off, carry it '
        'away and [clear its floor](docs/guides/troubleshooting.md#clear-the-floor-of-a-robot)',
    ),
    'robot_stuck': AlertKind(
        'A robot makes no progress for a cause of its own and needs a person, or is paused or '
        'stopped and keeps a task',
        "End the wait that it names, or take the robot's task back",
    ),
    'station_blocked': AlertKind(
        'A [station](docs/reference/stations.md) is out of service or holds tasks up, or a '
        'standing order keeps failing',
        'Fill, empty or repair the [station](docs/reference/stations.md#states), and report it. '
        'If it is `unknown`, check its link',
    ),
    'stray_load': AlertKind(
        'A [load](docs/reference/loads.md#history-and-stray-loads) was taken from its source, and '
        'no robot is delivering it',
        'Submit a delivery that names the '
        '[load](docs/reference/loads.md#history-and-stray-loads), or move it and run `muster load '
        'found` or `muster load removed`',
    ),
    'task_keeps_failing': AlertKind(
        'A task has failed or lost its robot three times without getting further, whether or not '
        'that has used its retries. The alert ends with the task, when that gets past the step, '
        'or after 10 minutes of work',
        'Remove the cause that the alert quotes, such as a missing parcel or a dead camera, or '
        'cancel the task. It is tried again while it has retries',
    ),
    'task_keeps_restarting': AlertKind(
        '[Gaps in the radio](docs/reference/radio.md) have restarted a task three times',
        'Improve the network, or raise `lease_s` above the longest [gap](docs/reference/radio.md)',
    ),
    'tasks_blocked': AlertKind(
        'For `other.alert_s`, tasks have waited for a closed lane, a keep-out area without an '
        'end, a pause, the end of an evacuation or their resumption. Or the only robots that can '
        'do them are paused, stopped, sent home or off the floor. Or all those robots have been '
        'idle for 60 s',
        'Open the lane, remove the area or resume what it names. Or amend or cancel the tasks',
    ),
    'vehicle_loaded': AlertKind(
        'A vehicle carries the [load](docs/reference/vehicles.md#loads) of a task that has ended '
        'or gone to another',
        'Give the vehicle a `drop`, or [unload it by hand](docs/reference/vehicles.md#loads)',
    ),
    'vehicle_not_stopped': AlertKind(
        'A vehicle has not confirmed a pause or an emergency stop within 3 s, and may still move',
        "Use the vehicle's own emergency stop. Afterwards check its "
        '[dialect](docs/reference/vehicles.md#dialects)',
        level='critical',
    ),
    'vehicle_size_unknown': AlertKind(
        "Neither the team file nor an outline in its factsheet gives a vehicle's "
        '[size](docs/reference/vehicles.md#size)',
        'Set `radius_m` in its entry of the team file',
    ),
    'vehicle_unfit': AlertKind(
        'A vehicle has been silent for 10 s, is stopped, [does not '
        'obey](docs/reference/vehicles.md#when-a-vehicle-does-not-obey), or needs a person. It '
        'names each with its reason',
        'See to the vehicles that it names. [Clear the '
        'floor](docs/guides/troubleshooting.md#clear-the-floor-of-a-robot) of one that you take '
        'away',
    ),
    'webhook_stalled': AlertKind(
        'The receiver of a [webhook](docs/reference/api.md#webhooks) has not taken an event for '
        '15 s',
        'Repair the receiver, or add the [webhook](docs/reference/api.md#webhooks) again with '
        'only the kinds that it takes. `muster webhook skip NAME` drops what it refuses, and ends '
        'the alert about a removed webhook',
    ),
}
"""The team's leader raises these, and hands them on to the next leader."""

MEMBER_ALERTS = {
    'allocator_failed': AlertKind(
        "The leader uses muster's own auction until the team's allocator answers again",
        'Fix its package on every robot, or raise `allocator_timeout_s`. It is loaded anew after '
        'a minute',
    ),
    'archive_failed': AlertKind(
        "The robot's archive cannot be written, or has a newer schema; the robot keeps working",
        'Free space, lower `archive_days`, check the disk, or move the file away',
    ),
    'battery_low': AlertKind(
        'The robot will [run flat](docs/guides/batteries.md#5-prepare-for-a-dead-dock) unless '
        'somebody helps; the text has the minutes left. It turns critical near the end',
        'Remove the cause that it names, such as a dock without power, or swap or charge the '
        'battery by hand',
    ),
    'battery_unknown': AlertKind(
        'The battery has reported a charge, and no longer does',
        'Check its driver, and watch the charge by other means',
    ),
    'broker_disconnected': AlertKind(
        "This member has had no connection to the [vehicles'](docs/reference/vehicles.md) broker "
        'for 3 s',
        'Fix the cause that the alert names; `muster doctor --broker` tests the connection. '
        'Robots keep working',
    ),
    'building_unknown': AlertKind(
        'The robot has waited 5 s for a door or a lift whose state is not known',
        "Check the controller of the door or lift, and that it uses the world file's names. "
        'Give a door that opens by itself '
        '[`has_controller: false`](docs/reference/doors-and-lifts.md#doors)',
    ),
    'caught_in_area': AlertKind(
        'The robot does not leave a [timed keep-out area](docs/reference/rules.md#timed-areas) '
        'that has closed or soon will',
        'Hold back what happens in the area. Release or resume the robot, clear its way, or carry '
        'it out',
        level='critical',
    ),
    'clock_differs': AlertKind(
        "The robot's wall clock differs from team time by more than 60 s",
        "Set the robot's clock, or [correct team "
        'time](docs/guides/troubleshooting.md#wrong-clocks)',
    ),
    'closure_unknown': AlertKind(
        "A closed lane is not in the robot's world file, so the closure has no effect",
        'Close the lane by its new names if it is still blocked, and open it by the old ones',
    ),
    'cost_failed': AlertKind(
        'A custom cost is disabled on this robot until it restarts',
        "Fix the cost's package on every robot and restart this one",
    ),
    'diagnostics_ignored': AlertKind(
        "A fact of the health file comes only from hardware that is not known to be this robot's",
        "Set `hardware_ids`, or remap the driver's "
        '[diagnostics](docs/reference/health.md#diagnostics-of-drivers)',
    ),
    'docking_ungated': AlertKind(
        "Nav2's docking server publishes on `cmd_vel`, so it gets no goals",
        "Remap the docking server's `cmd_vel` to `nav2_cmd_vel`",
    ),
    'drifted': AlertKind(
        'The body has moved under an emergency stop; the text says where to',
        'Secure the robot, or release it so that it [keeps its '
        'place](docs/reference/bodies.md#keeping-its-place)',
    ),
    'driver_fault': AlertKind(
        "No driver hears the robot's commands, its body ignores them or moves against them, or "
        'its odometry has no transform to the map',
        'Do as the alert says; see '
        '[drivers](docs/reference/deploying.md#what-muster-expects-of-drivers)',
    ),
    'files_differ': AlertKind(
        "The robot's skills, tools, docks or costs differ from those of others in its squad; "
        '`text` names them',
        'Finish the [change of files](docs/guides/maintenance.md#changing-skills-tools-and-docks)',
    ),
    'files_unwritable': AlertKind(
        'The robot cannot store the files of sites or results, or its disk is nearly full',
        'Fetch results, free [space](docs/reference/limits.md#disk-space) or replace the disk. '
        'Until then, this robot declines work that gives files',
    ),
    'input_incompatible': AlertKind(
        "A node publishes one of the robot's inputs with a type or QoS that cannot be heard",
        'Change the publisher that it names. For `/emergency_signal`, install `rmf_fleet_msgs` of '
        'Kilted or later on the robot, and restart muster there',
    ),
    'internal_error': AlertKind(
        "An unexpected error ends the robot's process",
        'Report a bug with `crash.txt` from the data folder, and `events.jsonl`',
    ),
    'keys_unreadable': AlertKind(
        'The changed key file is unusable; the robot keeps its previous keys',
        'Fix the key file as the text says, or distribute it again',
    ),
    'ledger_unreadable': AlertKind(
        'The ledger has an entry from a newer version; the robot takes no part',
        'Upgrade this robot',
        level='critical',
    ),
    'left_team': AlertKind(
        'The robot is not a member, and takes no part',
        'None if intended; otherwise [add the robot](docs/guides/maintenance.md#add-a-robot)',
    ),
    'log_replaced': AlertKind(
        "The robot's data folder was emptied or restored from a backup; it has no vote until it "
        'has caught up',
        'Keep the other robots running; it clears by itself',
    ),
    'model_outdated': AlertKind(
        'The robot cannot run the version that its team has [rolled '
        'out](docs/reference/rollouts.md)',
        'Remove the cause that it names, such as a full disk; the robot then fetches the version '
        'by itself',
    ),
    'camera_failed': AlertKind(
        'A [camera ladder](docs/reference/cameras.md) cannot use its topic, its pictures or its '
        'calibration, or its pictures show nothing',
        'Mend what it names, in the driver or the ladder file',
    ),
    'input_unstamped': AlertKind(
        "A detector's stamps are zero or from another clock, so its delay is not known",
        "Stamp each message with the time of its picture, by the robot's clock",
    ),
    'model_silent': AlertKind(
        "A ladder that limits the robot's speed is silent, and its safe speed applies",
        "Restart the robot's inference node",
    ),
    'name_taken': AlertKind(
        'Another process runs under the same name; both stop until restarted',
        'End the duplicate process, then restart the other. Give the duplicate its own name, an '
        'empty data folder and `--join`',
        level='critical',
    ),
    'no_leader': AlertKind(
        'The robot has had no leader for 5 s, or its parent group for 15 s; names the robots to '
        'switch on',
        'Switch on the robots that it names, or repair the network. Votes '
        '[move](docs/design/membership.md#fixed-voters) to the robots that run longest',
    ),
    'not_admitted': AlertKind(
        'The robot is waiting to join; `text` says for what', "Fix what the alert's text names"
    ),
    'obstacle_hidden': AlertKind(
        'The robot waits for an obstacle that has left its field of view',
        'Take the obstacle away, and run `muster locate ROBOT --confirm`',
    ),
    'person_unseen': AlertKind(
        'The robot waits for somebody whom it saw earlier, and cannot see their place',
        'Make sure that nobody is there, and run `muster locate ROBOT --confirm`',
    ),
    'off_roadmap': AlertKind(
        'For 3 s the robot has had no lane within `access_m` that it can walk to',
        "Check the robot's localisation and level, or move it to a lane",
    ),
    'other_constants': AlertKind(
        "The robot's [safety parameters](docs/design/leases.md#mismatched-parameters) differ from "
        'those of most robots; it takes no work',
        'Give the robot the team file of the others and restart it',
    ),
    'other_release': AlertKind(
        'A peer is refused because its release is too old or too new; names it',
        '[Upgrade](docs/reference/upgrading.md#upgrade) the older robot. If its release is older '
        'than 0.7.0, stop all robots and upgrade them together',
    ),
    'planner_not_ready': AlertKind(
        "A robot has stood for 10 s while the team's leader compiles its traffic planner",
        'Wait: the robots go on by themselves. If it comes at every start, run `muster prepare`, '
        'or set `NUMBA_CACHE_DIR` to a folder that the robot can write',
    ),
    'second_commander': AlertKind(
        "Another node publishes on the robot's `cmd_vel`",
        'End the node that the alert names, or [remap its '
        'output](docs/reference/bodies.md#one-commander)',
        level='critical',
    ),
    'sensor_failed': AlertKind(
        'A range sensor or a detector is silent, late, covered or has no valid data, and the '
        'robot stands',
        'Check the sensor and its driver',
    ),
    'sensor_ignored': AlertKind(
        'A range sensor that the team file does not name has never been usable, and the robot '
        'stands',
        'Give its mount or mend its driver, or remap a topic that serves another purpose',
    ),
    'setting_ignored': AlertKind(
        'No node takes a ROS parameter that resembles a safety setting, or the team file lacks a '
        'bound of this real body, so the robot is unfit',
        'Correct the name or key as the alert says, and restart the robot',
    ),
    'shut_down': AlertKind(
        'In place of `no_leader` after a '
        '[shutdown](docs/guides/shift.md#8-shut-down-for-the-night). Webhooks and metrics '
        'leave it out',
        'Nothing at night. In the morning, switch on the robots that it names',
        level='info',
    ),
    'source_silent': AlertKind(
        'A node that has restricted the robot on `limits` is silent, so its restriction stays',
        'Restart the node; or make sure that the cause is gone, and run '
        '`muster robot lift-limits ROBOT`',
    ),
    'site_file_unused': AlertKind(
        "The robot's own world file is none of the versions that the team keeps, and is not used",
        "Apply the robot's world file, or replace it by the output of `muster site get`",
    ),
    'site_outdated': AlertKind(
        "The robot has lacked the team's version of the site for 10 s, and is unfit",
        "Check the robot's network and disk. If no robot has the file any more, run `muster site "
        'apply` with it again',
    ),
    'slow_disk': AlertKind(
        'The robot has waited 3 s in a row for writes that take over 0.25 s. It ends when a '
        'write has been quick, and none slow for 30 s',
        'Stop other programs that write to that disk, or replace it. The team [works '
        'on](docs/design/consensus.md#slow-disks)',
    ),
    'stop_restored': AlertKind(
        'A member has started with a stored [stop](docs/design/stops.md) that you may believe to '
        'have ended, such as one from before a rollback',
        'If all is safe, release the robots that it names with `muster estop ROBOT --release`',
    ),
    'storage_failed': AlertKind(
        'A write failed; the robot takes no part',
        'Free space, and it returns by itself; or replace the disk, and restart it. '
        'Nothing acknowledged was lost',
        level='critical',
    ),
    'stray_data': AlertKind(
        'An earlier release has stored data of the robot in a [folder named '
        '`~`](docs/reference/deploying.md#the-data-folder)',
        'Move that folder away, and restart the robot',
    ),
    'team_recovered': AlertKind(
        "The leader's team file still lists robots that `muster recover` removed",
        "Delete the lost robots' data folders and remove them from the team file",
    ),
    'request_ids_forgotten': AlertKind(
        'The team has reached its [limit](docs/design/architecture.md#retention) of request ids, '
        'and forgets the oldest before `request_days` are over',
        'Repeat no request that is as old as the alert says, and lower `request_days`',
    ),
    'too_many_requests': AlertKind(
        'Requests come faster than the robot reads them, beyond the '
        '[limit](docs/reference/limits.md); the oldest are dropped',
        'Send fewer requests at once, and repeat those without an answer under the same id',
    ),
    'two_teams': AlertKind(
        'Robots of one team have held leases from different leaders for 5 s longer than a lease '
        'lasts; names both groups. Clients raise it, so its `robot` is empty and it is on no '
        'topic',
        'Stop the robots that were given up by `muster recover`, and start them with `--join`',
        level='critical',
    ),
    'unknown_work': AlertKind(
        "An open task needs a skill, place, level or tool that the robot's files lack, or a "
        'capability that no robot has',
        'Restore what the alert names, or cancel the task',
    ),
    'vehicle_message_dropped': AlertKind(
        'A message about a vehicle was malformed, too large or stale, or an order exceeded its '
        'factsheet. It ends after 60 s without another',
        "Correct the vehicle's messages, or its entry in the team file, as the alert says",
    ),
}
"""These end with the process that raised them."""
