# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The kinds of event that report a change of the team's ledger. Webhooks can get these."""

from muster.core.catalogue.rows import EventKind

LEDGER_EVENTS = {
    'task_submitted': EventKind('leader', 'A task was created', data='`kind`'),
    'request_refused': EventKind(
        'leader',
        'A request was refused; `detail` says why',
        data='`request_id`',
        severity='warning',
    ),
    'task_awarded': EventKind(
        'leader',
        '`subject` was awarded the attempt; `detail` says why',
        data='`cost`; `from`: the previous robot; `crew`: the coalition',
        reach='squad',
    ),
    'task_started': EventKind(
        'leader', 'The ledger records that `subject` has started', reach='squad'
    ),
    'task_released': EventKind(
        'leader',
        'The attempt ended without success and the task is pending again; `detail` says why',
        severity='warning',
        reach='squad',
    ),
    'task_kept': EventKind(
        'leader',
        'A lost robot [keeps this task](docs/reference/radio.md#a-gap-suspends-work) for the time '
        'in `detail`',
        reach='squad',
    ),
    'task_done': EventKind(
        'leader', 'The task is done', data='`outcome`; `result` if it has one', reach='squad'
    ),
    'task_failed': EventKind(
        'leader',
        'The task failed permanently; `detail` says why',
        data='`outcome`, if an attempt was the cause',
        severity='error',
    ),
    'task_troubled': EventKind(
        'leader',
        'The attempt cannot continue; its other robots must stop first',
        severity='warning',
        reach='squad',
    ),
    'parcel_left': EventKind(
        'leader',
        'A delivery was interrupted; `detail` says where `subject` left the parcel',
        data='`parcel`, `where`',
        severity='warning',
        reach='squad',
    ),
    'load_located': EventKind(
        'leader',
        'An operator has said where a load is; `where` is empty if it has left the site',
        data='`parcel`, `where`',
        reach='squad',
    ),
    'load_handed_over': EventKind(
        'leader',
        'A person or a machine has taken its load from the robot',
        data='`parcel`, `where`',
    ),
    'loads_archived': EventKind(
        'leader',
        'Loads have left the [table](docs/reference/loads.md), and stay in the archive in this '
        'event',
        data='`loads`, each with `name`, `location`, `holder` and `history`',
        severity='debug',
    ),
    'task_cancelled': EventKind('leader', 'An operator cancelled the task'),
    'task_amended': EventKind('leader', 'An operator changed the task; its robots stop first'),
    'task_taken_back': EventKind('leader', 'An operator withdrew the task from its robots'),
    'task_interrupted': EventKind(
        'leader', 'An operator stopped the task; it waits to be resumed'
    ),
    'task_resumed': EventKind('leader', 'The interrupted task may be awarded again'),
    'step_started': EventKind(
        'leader',
        "A mission's robot may begin this step, counted from 1",
        data='`step`, `kind`, `robot`',
    ),
    'meeting_ended': EventKind(
        'leader',
        'In a hand-over, `subject` may go on, because its partner has come or is done',
        data='`step`',
    ),
    'confirmation_needed': EventKind(
        'leader', "A mission's robot waits at a `confirm` step", data='`step`, `kind`, `robot`'
    ),
    'task_confirmed': EventKind(
        'leader', 'An operator let the mission go on, or decided a step', data='`step`, `outcome`'
    ),
    'step_ended': EventKind(
        'leader',
        'A step was skipped, has failed, or was ended by equipment, a person or the ledger',
        data='`step`, `status`',
    ),
    'outcome_unknown': EventKind(
        'leader', 'A `once` step was cut short, and somebody must decide it', severity='warning'
    ),
    'station_chosen': EventKind(
        'leader',
        'A step gets another `station` of its group, for a shorter walk',
        severity='debug',
        data='`station`, `step`',
    ),
    'station_offered': EventKind(
        'leader',
        'A nearer `station` has become free, and the robot may stop its step to ask for that',
        severity='debug',
        data='`station`, `step`',
    ),
    'task_blocked': EventKind('leader', 'The task waits for a station'),
    'claims_freed': EventKind(
        'leader', 'No body works on an ended task any more, so its stations are free'
    ),
    'task_unblocked': EventKind('leader', 'That wait has ended'),
    'station_reported': EventKind(
        'leader',
        'A report has changed a station, or has expired',
        data='`station`, `state`, `count`',
    ),
    'command_issued': EventKind(
        'leader', 'A step has a command for a station', data='`station`, `number`, `step`'
    ),
    'command_reported': EventKind(
        'leader',
        'That command is being sent, or has an outcome',
        data='`station`, `number`, `step`, `outcome`',
    ),
    'schedule_set': EventKind('leader', 'A schedule was added or replaced', data='`schedule`'),
    'schedule_removed': EventKind('leader', 'A schedule was removed', data='`schedule`'),
    'schedule_skipped': EventKind(
        'leader',
        'An occurrence made no task, because the last one has not ended',
        data='`schedule`',
    ),
    'schedule_missed': EventKind(
        'leader', 'Occurrences were more than 60 s late', data='`schedule`', severity='warning'
    ),
    'job_saved': EventKind(
        'leader',
        'The [job](docs/reference/dashboard.md#saved-jobs) in `detail` was saved or replaced',
        reach='squad',
    ),
    'job_removed': EventKind('leader', 'That job was removed', reach='squad'),
    'model_learned': EventKind(
        'leader',
        'The team took a new version of what it [learns](docs/reference/learning.md)',
        data='`version`',
    ),
    'learning_steered': EventKind(
        'leader', 'An operator froze, thawed or reset the learning', data='`action`'
    ),
    'rollout_started': EventKind(
        'leader',
        'A [roll-out](docs/reference/rollouts.md) began',
        data='`ladder`, `version`, `stage`',
    ),
    'rollout_advanced': EventKind(
        'leader', 'A roll-out reached its next stage or wave', data='`ladder`, `version`, `stage`'
    ),
    'rollout_steered': EventKind(
        'leader',
        'An operator paused, resumed or promoted a roll-out',
        data='`ladder`, `version`, `stage`, `action`',
    ),
    'rollout_rolled_back': EventKind(
        'leader',
        'A gate failed, a robot refused the version, or an operator asked for it',
        data='`ladder`, `version`, `stage`',
        severity='warning',
    ),
    'tasks_traded': EventKind(
        'leader',
        'A trade committed; a `task_awarded` for each task precedes this',
        data='`trade`, `tasks`',
        reach='squad',
    ),
    'trade_void': EventKind(
        'leader',
        'An agreed trade no longer applied when it committed; nothing changed',
        data='`trade`, `tasks`',
        severity='debug',
        reach='squad',
    ),
    'lane_closed': EventKind(
        'leader', 'The lane named in `detail` was closed', severity='warning'
    ),
    'lane_opened': EventKind('leader', 'The lane was opened'),
    'lane_blocked': EventKind(
        'leader',
        'A lost or fallen robot, an obstacle or a dead spot blocks the lanes in `detail`; routes '
        'avoid them',
        data='`robot`, `cause`, `lanes`, `x`, `y`, `level`',
        severity='warning',
    ),
    'lane_cleared': EventKind(
        'leader', 'The robot or obstacle no longer blocks the lanes', data='the same'
    ),
    'vehicle_stopped': EventKind(
        'leader',
        'The ledger has recorded an emergency stop of the [vehicle](docs/reference/vehicles.md) '
        '`subject`',
        severity='info',
        reach='squad',
    ),
    'vehicle_released': EventKind(
        'leader', 'The ledger has recorded its release', severity='info', reach='squad'
    ),
    'floor_cleared': EventKind(
        'leader',
        'An operator [cleared the '
        'floor](docs/guides/troubleshooting.md#clear-the-floor-of-a-robot) of `subject`',
        severity='warning',
    ),
    'crossing_granted': EventKind(
        'leader', '`subject` may enter the area or lift without radio in `detail`'
    ),
    'crossing_ended': EventKind('leader', 'That lease is over'),
    'time_stepped': EventKind(
        'leader',
        'Team time was [corrected](docs/guides/troubleshooting.md#wrong-clocks)',
        data='`from`, `to`',
        severity='warning',
    ),
    'membership_pinned': EventKind(
        'leader',
        'An operator pinned `subject`, a robot or squad; `detail` names a new squad, if any',
    ),
    'membership_unpinned': EventKind('leader', 'An operator unpinned `subject`'),
    'team_paused': EventKind(
        'leader',
        'An operator paused the team or shut it down; `detail` says what happens to running tasks',
        severity='warning',
        reach='duty',
    ),
    'team_resumed': EventKind('leader', 'The team resumed', reach='duty'),
    'robot_paused': EventKind(
        'leader',
        'An operator [paused](docs/reference/operations.md#stop-or-pause) `subject`, which keeps '
        'its tasks',
        severity='warning',
        reach='duty',
    ),
    'robot_resumed': EventKind('leader', '`subject` goes on', reach='duty'),
    'evacuation_started': EventKind(
        'leader',
        'Somebody, or a fire alarm, started an '
        '[evacuation](docs/reference/operations.md#evacuate-the-site)',
        severity='warning',
        reach='duty',
    ),
    'evacuation_ended': EventKind('leader', 'An operator ended it', reach='duty'),
    'site_changed': EventKind(
        'leader',
        'The team has another version of its site',
        data='`version`, `sha256`, `renames`',
        reach='duty',
    ),
    'help_requested': EventKind(
        'leader',
        '`subject` [asks for a person](docs/reference/operations.md#help-a-robot); `detail` says '
        'why',
        data='`id`, `cause`, `step`',
        severity='warning',
        reach='duty',
    ),
    'help_taken': EventKind(
        'leader',
        'A person has taken the request, or taken it over',
        data='`id`, `cause`',
        reach='duty',
    ),
    'help_released': EventKind(
        'leader', 'That person has left it to others', data='`id`, `cause`', reach='duty'
    ),
    'help_driven': EventKind(
        'leader',
        'The robot was driven another half metre',
        data='`id`, `cause`, `by`, `x`, `y`, `driven_m`',
        reach='duty',
    ),
    'help_answered': EventKind(
        'leader',
        'A person has said how the task goes on',
        data='`id`, `cause`, `action`, `waited_s`',
        reach='duty',
    ),
    'help_ended': EventKind(
        'leader',
        'The attempt ended before anybody answered',
        data='`id`, `cause`, `waited_s`',
        reach='duty',
    ),
    'alert_acknowledged': EventKind(
        'leader',
        'An operator has seen an alert that `subject` raised with the code `detail`',
        data='`id`, if it was given',
    ),
    'webhook_skipped': EventKind(
        'leader',
        'An operator had the webhook in `detail` go on without what its receiver did not take',
        reach='squad',
    ),
    'robot_sent_home': EventKind(
        'leader', '`subject` finishes its task and goes home', reach='duty'
    ),
    'robot_ordered': EventKind(
        'leader', '`subject` is to charge, to work in some order, or to be driven', reach='duty'
    ),
    'robot_taken': EventKind(
        'leader',
        'A person has [taken control](docs/reference/operations.md#driving) of `subject`',
        reach='duty',
    ),
    'robot_given_back': EventKind('leader', '`subject` moves by itself again', reach='duty'),
    'robot_called_back': EventKind('leader', '`subject` takes work again', reach='duty'),
    'resources_assigned': EventKind(
        'leader',
        '`subject` now holds the dock, tool or zone named in `detail`',
        data='`kind`, `names`, `number` of the reservation',
        severity='debug',
        reach='squad',
    ),
    'circle_broken': EventKind(
        'leader',
        'A cycle of waits was found; the wait of `subject` was cancelled and its task withdrawn',
        severity='warning',
        reach='squad',
    ),
    'group_founded': EventKind(
        'leader',
        "The ledger was initialised with the robots of the leader's team file",
        data='`robots`',
        reach='squad',
    ),
    'features_enabled': EventKind(
        'leader', 'Every robot has the ledger features in `detail`, and the team now uses them'
    ),
    'robot_described': EventKind(
        'leader', 'The capabilities or quantities of `subject` changed', reach='squad'
    ),
    'squad_dissolved': EventKind(
        'parent-group leader',
        'The squad `subject` was dissolved: its last robot has moved or left, or it lacked a '
        'majority for `dissolve_after_s`',
        data='`group`',
        severity='warning',
        reach='squad',
    ),
    'squad_merges': EventKind(
        'parent-group leader',
        'The squad `subject` is too small and merges into another',
        data='`group`',
        reach='squad',
    ),
    'squad_splits': EventKind(
        'parent-group leader',
        'The squad `subject` is too large; the robots in `detail` form a new one',
        data='`group`',
        reach='squad',
    ),
    'robot_admitted': EventKind(
        'leader', '`subject` is now a member, and participates once it is heard', reach='squad'
    ),
    'robot_leaving': EventKind(
        'leader',
        '`subject` is leaving: it takes no work and returns unstarted tasks',
        reach='duty',
    ),
    'robot_left': EventKind(
        'leader',
        '`subject` is no longer a member, and its name is free',
        data='`incarnation`',
        reach='duty',
    ),
    'robot_joined': EventKind(
        'leader',
        '`subject` started participating, or returned',
        data='`incarnation`',
        reach='squad',
    ),
    'robot_switched_off': EventKind(
        'leader', 'In place of `robot_lost` during a shutdown', reach='squad'
    ),
    'robot_lost': EventKind(
        'leader',
        'The lease of the silent robot `subject` has expired; its work is released',
        severity='warning',
        reach='squad',
    ),
    'team_restored': EventKind(
        'leader',
        'The team was restored from a backup. Only the API, the client and webhooks give it',
        data='`last_index`, `made_at`, `at`',
        reach='squad',
    ),
    'team_recovered': EventKind(
        'leader',
        'An operator ran `muster recover`; `detail` says who and why',
        data='`survivors`, `lost`, `last_index`, `decided_by`, `at`',
        severity='warning',
    ),
}
