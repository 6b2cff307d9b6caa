# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The causes of incidents, and which alerts follow from which cause.

A cause is the code of an alert, or a state of the team that explains alerts. As in ISA-18.2 and
EEMUA 191, its priority follows from the consequence and from the time to respond, and few are
critical. As in Alertmanager, a rule inhibits a target while a source is active and a label is
equal. An inhibited alert is not hidden: it is listed under the incident of its source.
"""

from typing import Literal, NamedTuple, TypeAlias

Priority: TypeAlias = Literal['critical', 'high', 'medium', 'low']
PRIORITIES: tuple[Priority, ...] = ('critical', 'high', 'medium', 'low')
"""Somebody may be hurt; work stands; work suffers; it can wait for the end of the shift."""


class IncidentKind(NamedTuple):
    """In its texts, `{name}` stands for the subject."""

    title: str
    priority: Priority = 'medium'
    step: str = ''
    """By default, the advice of its alert."""
    is_shared: bool = False
    """All alerts of this code have one cause, whichever robots raise them."""
    is_meant: bool = False
    """A person has ordered it with all that follows, so its alerts do not raise its priority."""


class Inhibition(NamedTuple):
    sources: tuple[str, ...]
    targets: tuple[str, ...]
    equal: Literal[
        'subject',
        'raiser',
        'involved',
        'remedy',
        'awaited',
        'place',
        'person',
        'wait',
        'held',
        'any',
    ] = 'subject'
    """The source's subject is the target's subject, has raised it, is involved in it, is named by
    its remedy, or is what its robot waits for. Or both are at one place, wait there for a person,
    or are tasks that the robots refuse for the same reasons. Or a stop of all holds the target, or
    any will do."""


class Alternative(NamedTuple):
    """What is offered in place of a remedy that has not helped."""

    step: str
    label: str = ''
    operation: str = ''
    """Empty if only work on the site can help."""
    argument: Literal['', 'robot', 'task_id'] = ''


STATES = {
    'fallen': IncidentKind(
        '{name} has fallen', 'critical', 'Check that nobody is hurt or near it, and let it get up'
    ),
    'silent': IncidentKind(
        '{name} is out of contact',
        'high',
        'Go to it. Restart it if it is off, or move it to where it has radio',
    ),
    'team_stopped': IncidentKind(
        'All robots are stopped',
        'high',
        'When all is safe, run `muster estop --all --release`',
        is_meant=True,
    ),
    'stopped': IncidentKind('{name} is stopped', 'high', 'When all is safe, release it'),
    'evacuating': IncidentKind(
        'The site is evacuated', 'high', 'When all is safe, end the evacuation'
    ),
    'team_paused': IncidentKind('The team is paused', step='Resume the team'),
    'paused': IncidentKind('{name} is paused', step='Resume it'),
    'unfit': IncidentKind('{name} cannot work', 'high'),
    'needs_help': IncidentKind('{name} asks for help', 'high', 'Answer it with `muster assist`'),
}
"""Each is an incident once an alert follows from it."""
PARTLY_STOPPED = STATES['team_stopped']._replace(
    title='A stop of all holds {name}', is_meant=False
)
"""The same incident while some robots are released by name, have a fault or are not heard."""
UP_AFTER_FALL = STATES['needs_help']._replace(title='{name} is up after a fall, and asks for help')
"""The same incident as the fall, until a person has answered the request that it has caused."""
SILENT_AFTER_FALL = 'Check that nobody is hurt or near it. Then restart it, or carry it away'
"""The step for a fallen robot that would not hear a request to get up."""
AT_ONCE = ('fallen', 'team_stopped')
"""These states need no alert, so that they are one incident for as long as they last."""

KINDS = {
    **STATES,
    'allocator_failed': IncidentKind("The team's allocator does not answer", 'low', '', True),
    'archive_failed': IncidentKind('{name} cannot write its archive', 'low'),
    'battery_low': IncidentKind('{name} will run flat', 'high'),
    'battery_unknown': IncidentKind('{name} does not know its charge'),
    'broker_disconnected': IncidentKind("Robots miss the vehicles' broker", is_shared=True),
    'broker_unreachable': IncidentKind("The vehicles' broker cannot be reached", 'high'),
    'building_unknown': IncidentKind('The state of {name} is not known'),
    'camera_failed': IncidentKind('A camera of {name} has failed', 'high'),
    'caught_in_area': IncidentKind('{name} is caught in a keep-out area', 'critical'),
    'clock_differs': IncidentKind('Clocks differ from team time', 'low', is_shared=True),
    'closure_unknown': IncidentKind('The closure of {name} has no effect', 'high'),
    'cost_failed': IncidentKind('A custom cost has failed', 'low', is_shared=True),
    'dead_spot': IncidentKind('There may be no radio at one spot'),
    'diagnostics_ignored': IncidentKind('{name} ignores diagnostics', 'low'),
    'docking_ungated': IncidentKind('{name} cannot use its docking server'),
    'drifted': IncidentKind('{name} has moved under a stop', 'high'),
    'driver_fault': IncidentKind('{name} has trouble with its motion or its driver', 'high'),
    'evacuation_incomplete': IncidentKind('{name} cannot evacuate', 'critical'),
    'files_differ': IncidentKind('The robots have different files', 'low', is_shared=True),
    'files_unwritable': IncidentKind('{name} cannot store files'),
    'floor_blocked': IncidentKind('The way is blocked by {name}', 'high'),
    'input_incompatible': IncidentKind('{name} cannot hear an input', 'high'),
    'input_unstamped': IncidentKind('A detector of {name} has wrong stamps', 'low'),
    'internal_error': IncidentKind('The software of {name} has failed', 'high'),
    'keys_unreadable': IncidentKind('{name} cannot read its key file'),
    'ledger_unreadable': IncidentKind('{name} needs an upgrade', 'high'),
    'left_team': IncidentKind('{name} has left the team', 'low'),
    'log_replaced': IncidentKind('{name} is catching up', 'low'),
    'member_unheard': IncidentKind('{name} has not reported its position', 'high'),
    'model_outdated': IncidentKind('{name} runs an old model', 'low'),
    'model_silent': IncidentKind('A model of {name} is silent'),
    'name_taken': IncidentKind('Two processes run as {name}', 'critical'),
    'no_leader': IncidentKind('The team has no leader', 'high', is_shared=True),
    'not_admitted': IncidentKind('{name} waits to join'),
    'obstacle_hidden': IncidentKind('{name} waits for an obstacle that it cannot see'),
    'off_roadmap': IncidentKind('{name} is off the lanes', 'high'),
    'other_constants': IncidentKind('{name} has other safety parameters', 'high'),
    'other_release': IncidentKind('The release of {name} is refused'),
    'outcome_unknown': IncidentKind('The outcome of a step of {name} is not known', 'high'),
    'person_unseen': IncidentKind('{name} waits for a person whom it cannot see'),
    'planner_not_ready': IncidentKind('The traffic planner is starting', 'low', is_shared=True),
    'pose_doubted': IncidentKind('The position of {name} is in doubt', 'high'),
    'restored_tasks': IncidentKind('Restored tasks wait for a decision', is_shared=True),
    'robot_down': IncidentKind('{name} is down', 'high'),
    'robot_stuck': IncidentKind('{name} gets no further'),
    'second_commander': IncidentKind('Another node commands {name}', 'critical'),
    'sensor_failed': IncidentKind('A sensor of {name} has failed', 'high'),
    'sensor_ignored': IncidentKind('{name} cannot use one of its sensors', 'high'),
    'setting_ignored': IncidentKind('A safety setting of {name} has no effect', 'high'),
    'shut_down': IncidentKind('The team is shut down', 'low', is_shared=True),
    'site_file_unused': IncidentKind('A world file is not used', 'low', is_shared=True),
    'site_outdated': IncidentKind('{name} lacks the present site'),
    'slow_disk': IncidentKind('The disk of {name} is slow', 'low'),
    'source_silent': IncidentKind('A silent node restricts {name}', 'high'),
    'station_blocked': IncidentKind('{name} needs attention'),
    'stop_restored': IncidentKind('An earlier stop is in force again', 'high', is_shared=True),
    'storage_failed': IncidentKind('{name} cannot write its log', 'high'),
    'stray_data': IncidentKind('{name} has data in a wrong folder', 'low'),
    'stray_load': IncidentKind('{name} is astray'),
    'task_keeps_failing': IncidentKind('{name} keeps failing'),
    'task_keeps_restarting': IncidentKind('{name} keeps starting over'),
    'tasks_blocked': IncidentKind('Tasks are held up by {name}'),
    'team_recovered': IncidentKind('The team file lists lost robots', 'low', is_shared=True),
    'request_ids_forgotten': IncidentKind('Request ids are forgotten early', 'low', '', True),
    'too_many_requests': IncidentKind('Requests come too fast', is_shared=True),
    'two_teams': IncidentKind('The team has split in two', 'critical', is_shared=True),
    'unknown_work': IncidentKind('No robot knows how to do {name}'),
    'vehicle_loaded': IncidentKind('{name} carries a load that has no task'),
    'vehicle_message_dropped': IncidentKind('Messages about {name} are dropped', 'low'),
    'vehicle_not_stopped': IncidentKind('{name} may still move', 'critical'),
    'vehicle_size_unknown': IncidentKind('The size of {name} is not known', 'low'),
    'vehicle_unfit': IncidentKind('{name} cannot work', 'high'),
    'webhook_stalled': IncidentKind('The webhook {name} takes no events', 'low'),
}

STANDS = ('robot_down', 'robot_stuck', 'floor_blocked', 'tasks_blocked', 'evacuation_incomplete')
"""These say that something stands, whatever the cause."""
_LACKS_TEAM = ('no_leader', 'not_admitted', 'site_outdated', 'broker_disconnected')
BREAKS_BODY = (
    'storage_failed',
    'ledger_unreadable',
    'name_taken',
    'other_release',
    'internal_error',
    'other_constants',
    'setting_ignored',
    'second_commander',
    'input_incompatible',
    'driver_fault',
    'sensor_failed',
    'sensor_ignored',
    'camera_failed',
    'pose_doubted',
    'off_roadmap',
    'site_outdated',
    'battery_low',
)
_HOLDS_BODY = ('vehicle_unfit', 'person_unseen', 'obstacle_hidden', 'member_unheard')
_UNHEARD = ('silent', 'member_unheard')
_IMMOBILE = ('fallen', 'silent', 'stopped', 'paused', 'unfit', 'needs_help')

INHIBITIONS = (
    Inhibition(('left_team',), (*STANDS, *_LACKS_TEAM, *_UNHEARD, 'off_roadmap', 'unfit')),
    Inhibition(('left_team',), ('pose_doubted',)),
    Inhibition(('fallen',), (*STANDS, 'unfit', 'needs_help', 'sensor_failed', 'camera_failed')),
    Inhibition(('fallen',), _UNHEARD),
    Inhibition(('silent',), (*STANDS, *_LACKS_TEAM, 'unfit')),
    Inhibition(('silent',), ('building_unknown',), 'raiser'),
    Inhibition(('silent',), ('dead_spot', 'no_leader', 'robot_stuck'), 'involved'),
    Inhibition(('storage_failed', 'ledger_unreadable', 'name_taken', 'other_release'), _UNHEARD),
    Inhibition(('shut_down',), ('silent', 'team_paused', 'no_leader'), 'any'),
    Inhibition(('no_leader',), ('task_keeps_restarting', 'site_outdated'), 'any'),
    Inhibition(('member_unheard',), ('silent',)),
    Inhibition(('broker_unreachable',), ('broker_disconnected', 'vehicle_unfit'), 'any'),
    Inhibition(('stop_restored',), ('team_stopped',), 'any'),
    Inhibition(('team_stopped',), ('stopped',), 'held'),
    Inhibition(('stopped',), (*STANDS, 'vehicle_unfit')),
    Inhibition(('stopped',), ('stray_load',), 'remedy'),
    Inhibition(('paused',), STANDS),
    Inhibition(('pose_doubted',), ('off_roadmap', 'drifted')),
    Inhibition(('input_incompatible', 'driver_fault'), ('sensor_failed', 'member_unheard')),
    Inhibition(BREAKS_BODY, (*STANDS, 'unfit', 'needs_help')),
    Inhibition((*_HOLDS_BODY, 'needs_help', 'unfit'), STANDS),
    Inhibition(('evacuating',), ('team_paused',), 'any'),
    Inhibition(('evacuating', 'team_paused'), ('tasks_blocked',)),
    Inhibition(('team_paused',), ('robot_stuck', 'floor_blocked'), 'involved'),
    Inhibition(('building_unknown',), ('floor_blocked',)),
    Inhibition(('unknown_work', 'outcome_unknown', 'task_keeps_failing'), ('tasks_blocked',)),
    Inhibition((*_IMMOBILE, *BREAKS_BODY), ('station_blocked', 'task_keeps_failing'), 'involved'),
    Inhibition(('team_stopped',), ('station_blocked',), 'involved'),
    Inhibition(('left_team',), ('tasks_blocked',), 'involved'),
    Inhibition(
        (*_IMMOBILE, *BREAKS_BODY, *_HOLDS_BODY, *STANDS, 'building_unknown', 'station_blocked'),
        ('robot_stuck', 'floor_blocked', 'evacuation_incomplete', 'battery_low'),
        'awaited',
    ),
    Inhibition(('floor_blocked',), ('robot_stuck', 'floor_blocked'), 'involved'),
    Inhibition(('floor_blocked',), ('robot_stuck', 'obstacle_hidden'), 'place'),
    Inhibition(('robot_stuck',), ('robot_stuck',), 'person'),
    Inhibition(('floor_blocked', 'robot_down'), ('tasks_blocked', 'evacuation_incomplete')),
    Inhibition(('robot_stuck',), ('floor_blocked', 'tasks_blocked', 'evacuation_incomplete')),
    Inhibition(('team_stopped',), ('tasks_blocked',), 'held'),
    Inhibition(('tasks_blocked',), ('tasks_blocked',), 'wait'),
)
"""The first rule that matches counts. A source may itself be the target of another rule."""

ALTERNATIVES = {
    'get_up': {
        1: Alternative(
            'Switch it off, carry it away, and have its legs and that floor checked',
            'I have carried {robot} away',
            'clear_floor',
            'robot',
        ),
    },
    'help_take': {
        1: Alternative(
            'Trying again has not helped. Remove what holds it up, or take its task back',
            'Take {task_id} back',
            'take_back',
            'task_id',
        ),
        3: Alternative(
            'Nothing has helped so far. Give its task up',
            'Give {task_id} up',
            'help_give_up',
            'robot',
        ),
    },
    'take_back': {
        1: Alternative(
            'A new attempt has not helped. Remove what it waits for, or move the robot'
        ),
        3: Alternative(
            'Nothing has helped so far. Cancel its task', 'Cancel {task_id}', 'cancel', 'task_id'
        ),
    },
    'locate': {1: Alternative('Have its localisation checked before you locate it again')},
}
"""By the operation of the remedy, and by the number of returns from which each is offered. Any
other remedy undoes an order or states a fact, and is offered again."""
