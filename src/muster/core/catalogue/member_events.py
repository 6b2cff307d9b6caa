# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The kinds of event that members report apart from the team's ledger."""

from muster.core.catalogue.rows import EventKind

MEMBER_EVENTS = {
    'auction_closed': EventKind(
        'leader',
        'An auction closed',
        data='`auction`, `tasks`, `invited`, `answered`, `awarded`, `refusals`, `took_s`; '
        '`strays`: late replies since the last auction; `doubles`: duplicate replies',
        severity='info; debug if nothing was awarded',
    ),
    'steps_followed': EventKind(
        'leader', 'A squad has taken amended or marked steps from the team', severity='DEBUG'
    ),
    'update_dropped': EventKind(
        'leader', "A robot's or squad's model update was invalid", severity='warning'
    ),
    'training_failed': EventKind(
        'robot', "A step of training a user's model failed", data='`model`', severity='warning'
    ),
    'trade_declined': EventKind(
        'leader',
        'A robot refused a trade or did not reply; nothing changed',
        data='`trade`',
        severity='debug',
    ),
    'team_held_instead': EventKind(
        'leader',
        "A member's release cannot read an evacuation or the pause of one robot, so all robots "
        'stand until `muster resume`',
        severity='warning',
    ),
    'robot_evacuated': EventKind(
        'robot', 'The robot has arrived at the evacuation place that the detail names'
    ),
    'robot_stopped': EventKind(
        'skills',
        'An operator [stopped](docs/reference/operations.md#stop-or-pause) `subject`',
        data='`by`, `request_id`, `is_verified`',
        severity='warning',
    ),
    'robot_released': EventKind(
        'skills', 'An operator released `subject`', data='`by`, `request_id`, `is_verified`'
    ),
    'robot_located': EventKind(
        'skills',
        '`subject` was [told where it stands](docs/reference/bodies.md#localisation), or its pose '
        'was confirmed',
        data='`by`, `x`, `y`, `yaw`',
    ),
    'robot_told_to_get_up': EventKind(
        'skills',
        'An operator had the fallen `subject` [get up](docs/reference/bodies.md#getting-up)',
        data='`by`',
    ),
    'limits_lifted': EventKind(
        'skills',
        'An operator ended the restrictions that the silent sources in `detail` had put on '
        '`subject`',
        data='`by`',
    ),
    'charging_began': EventKind(
        'robot',
        'The robot goes to charge, after `waited_s` in the queue',
        data='`dock`, `turn`, `battery`, `waited_s`',
    ),
    'charging_ended': EventKind(
        'robot', 'The robot finished charging or was called away', data='`dock`, `turn`'
    ),
    'charging_failed': EventKind(
        'robot',
        'Charging failed; the robot tries other docks, and this one again after `rests_s`',
        data='`dock`, `turn`, `rests_s`',
        severity='warning',
    ),
    'task_ordered': EventKind(
        'squad leader',
        'The squad received the task; its attempts are numbered from `order` times 1000',
        data='`kind`, `order`',
    ),
    'task_returned': EventKind(
        'squad leader', 'The squad returned the task, and no robot is working on it'
    ),
    'task_given': EventKind(
        'parent-group leader',
        'The task was assigned to the squad `subject`; `detail` says why',
        data='`group`',
    ),
    'task_given_back': EventKind(
        'parent-group leader',
        'The task is back from its squad and pending; `detail` says why',
        data='`group`',
        severity='warning',
    ),
    'squad_joined': EventKind(
        'parent-group leader', 'The squad `subject` joined or returned', data='`group`'
    ),
    'squad_lost': EventKind(
        'parent-group leader',
        'The lease of the silent squad `subject` has expired; its work is released',
        data='`group`',
        severity='warning',
    ),
    'homes_followed': EventKind(
        'squad leader',
        'The robots in `detail` are moving to other squads and take no more work here',
    ),
    'robot_let_go': EventKind(
        'squad leader', '`subject` holds no work or vote and may move to its new squad'
    ),
    'robot_moved': EventKind(
        'robot',
        'The robot changed squads after a merge, split or pin',
        data='`from`, `to`: squads',
    ),
    'robot_adopted': EventKind(
        'robot',
        'The robot joined another squad after its own was dissolved',
        data='`from`, `to`: squads',
    ),
    'group_leader_elected': EventKind(
        'new leader', 'The robot now leads a parent group', data='`group`, `term`'
    ),
    'lanes_followed': EventKind(
        'squad leader', "The squad applied the team's lane closures, listed in `detail`"
    ),
    'duty_followed': EventKind(
        'squad leader', "The squad applied the team's pause and home state"
    ),
    'leader_elected': EventKind('new leader', 'The robot is now the leader', data='`term`'),
    'leader_lost': EventKind(
        'each robot',
        'The robot has no leader; `subject` was the last one',
        data='`term`',
        severity='warning',
    ),
    'leader_hands_over': EventKind(
        'leader', 'The leader transfers leadership to `subject`; `detail` says why', data='`term`'
    ),
    'lease_restored': EventKind('robot', 'The robot may do exclusive work'),
    'lease_lapsed': EventKind('robot', "The robot's lease expired", severity='warning'),
    'alone': EventKind(
        'robot',
        'The robot entered [leaderless mode](docs/design/allocation.md#leaderless-mode)',
        severity='warning',
    ),
    'task_begun_alone': EventKind('robot', 'The robot started an attempt in leaderless mode'),
    'task_ended_alone': EventKind(
        'robot', 'That attempt ended', data='`outcome`', severity='info; warning without success'
    ),
    'led_again': EventKind(
        'robot',
        'The robot has a leader again and reports the work done meanwhile',
        data='`done`: robots by task',
    ),
    'reconciled': EventKind(
        'robot',
        "The ledger has settled the robot's leaderless work",
        data='by task: `became` (`counts`, `twice`, `stopped`, `failed`, `outdated` or `void`), '
        '`why`',
        severity='info; warning if any work was wasted, done twice or left unfinished',
    ),
    'links_cut': EventKind(
        'robot',
        "Simulation only: injected radio failures drop or delay the robot's messages",
        data='`missed`, `late`: envelopes by robot; `failures`: how many were injected so far',
        severity='warning',
    ),
    'links_mended': EventKind(
        'robot', 'Simulation only: the radios work again', data='`missed`, `late`, `failures`'
    ),
    'clock_wrong': EventKind(
        'robot',
        "Simulation only: the robot's steady clock runs at a wrong rate",
        data='`error_s`: how far it is ahead; `failures`',
        severity='warning',
    ),
    'disk_slow': EventKind(
        'robot',
        'Simulation only: a slow write delayed the robot',
        data='`held_s`: the delay; `failures`',
        severity='warning',
    ),
    'robot_fit': EventKind('robot', 'The body can work'),
    'robot_unfit': EventKind(
        'robot', 'The body cannot work; `detail` says why', severity='warning'
    ),
    'mode_changed': EventKind(
        'robot',
        'The [health mode](docs/reference/health.md) changed; `detail` gives the measurement',
        data='`mode`',
        severity='info; warning when it is worse',
    ),
    'model_changed': EventKind(
        'inference node, simulator',
        'A [ladder](docs/reference/inference.md) of `subject` switched rungs, or a rung did not '
        'load as its file says; `detail` says why',
        data='`ladder`, `before`, `after`; `at_load`: `unusable` if the rung is left out, '
        '`degraded` if it lacks a provider or package',
        severity='info; warning when it is worse',
    ),
    'allocator_failed': EventKind(
        'leader',
        "The team's [allocator](docs/reference/allocators.md#when-it-fails) was slow, crashed or "
        'gave an invalid answer',
        data='`allocator`',
        severity='warning',
    ),
    'cost_failed': EventKind(
        'robot',
        'A [custom cost](docs/reference/extending.md#custom-costs) failed, and is ignored on this '
        'robot until it restarts',
        data='`cost`',
        severity='warning',
    ),
    'ends_expected': EventKind(
        'robot',
        "The robot's [forecast](docs/reference/dashboard.md#waiting-and-expected-ends) has "
        'changed; it replaces its previous one',
        data='`ends`: team time in seconds, by task',
        severity='debug',
    ),
    'execution_started': EventKind('robot', 'The skill server started the attempt'),
    'execution_suspended': EventKind(
        'robot',
        'The attempt is [suspended](docs/reference/radio.md#a-gap-suspends-work), and nothing '
        'runs for it',
        data='`last_command_s`',
    ),
    'execution_resumed': EventKind('robot', 'The suspended attempt goes on'),
    'execution_ended': EventKind(
        'robot',
        'The attempt sends no more commands',
        data='`outcome`; `skill`; `trouble`: a [failure '
        'reason](docs/reference/simulation.md#failure-reasons)',
    ),
    'envelope_dropped': EventKind(
        'robot',
        'The first unusable envelope from `subject`; later ones only count in `envelopes_dropped`',
        severity='warning',
    ),
    'envelope_refused': EventKind(
        'robot',
        'An envelope from `subject` failed [authentication](docs/reference/security.md). Reported '
        'at most every ten minutes per robot and reason',
        data='`because`: the reason; `so_far`: the count',
        severity='warning',
    ),
    'keys_changed': EventKind('robot', 'The robot loaded a new key file', data='`keys`'),
    'log_tail_removed': EventKind(
        'robot',
        'A torn, unacknowledged write was removed from the end of the log',
        severity='warning',
    ),
}
