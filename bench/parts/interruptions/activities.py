# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The rows of `interruptions.py`: how each activity is brought about, and how it is recognised."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field, replace
from functools import partial
from importlib.metadata import entry_points
from typing import Any

from parts.interruptions.plant import ROBOT, Plant, Setup

from muster.core.coordinator.base.running import Errand
from muster.core.coordinator.execution import activities
from muster.core.coordinator.execution.activities import Activity as Row
from muster.core.missions import RULES
from muster.core.types import CONFIRM, MEET, WAITS, Stop, Submit, TaskSpec, separation
from muster.execution.safeguards.return_walk import RETURNING

Test = Callable[[Plant], object]


@dataclass(frozen=True)
class Activity:
    """Something that a robot can be at."""

    name: str
    covers: tuple[activities.Key | str, ...]
    """The activities, skills, waiting steps and step rules of muster that it stands for."""
    begin: Test
    is_on: Test
    setup: Setup = field(default_factory=Setup)
    is_done: Test = lambda plant: True
    """What must hold in the end, besides that all tasks are done."""
    has_task: bool = True
    offence: Callable[[Plant], str] = lambda plant: ''
    """Says how a rule of this activity is broken at present, if it is."""
    end: Test = lambda plant: None
    """What the operator does after the interruption, for an activity that lasts until then."""


def step(kind: str, *stops: str, **rules: Any) -> dict[str, Any]:
    return {'kind': kind, 'stops': list(stops), **rules}


def task(kind: str, *stops: str, **options: Any) -> Test:
    return lambda plant: plant.call('submit', kind, stops, **options)


def mission(*steps: dict[str, Any], **options: Any) -> Test:
    return lambda plant: plant.call('submit_mission', list(steps), **options)


def then(begin: Test, condition: Test, act: Test) -> Test:
    """Begin something, and act once a condition holds."""
    return lambda plant: (begin(plant), plant.run_until(lambda: condition(plant)), act(plant))


def errand(name: str, which: Errand, begin: Test, setup: Setup = Setup(), **more: Any) -> Activity:
    more.setdefault('has_task', False)
    return Activity(name, (which,), begin, lambda plant: plant.errand is which, setup, **more)


def cancel(plant: Plant) -> None:
    plant.cancelled.add(task_id := plant.open_tasks[0].id)
    plant.call('cancel', task_id)


def drain(plant: Plant) -> None:
    plant.swap_battery(ROBOT, 0.2)


def order_for_later(plant: Plant) -> None:
    spec = TaskSpec(kind='go_to', stops=(Stop(place='source'),), earliest_start_s=plant.now + 10)
    plant.call('request', Submit('later', spec))


def run_low_without_dock(plant: Plant) -> None:
    plant.swap_battery(ROBOT, 0.08)


def order_without_leader(plant: Plant) -> None:
    """The robot is unfit for a moment, so its task is pending when it is cut off."""
    plant.call('submit', 'go_to', ['source'], robot=ROBOT, exclusive=False)
    plant.inject('sensor_dropout', ROBOT, duration_s=1)
    plant.run(0.8)
    plant.inject('partition', ROBOT, duration_s=16)


def is_returning(plant: Plant) -> bool:
    return plant.body.last.activity == RETURNING


def has_set_out(plant: Plant) -> bool:
    return plant.metres_to('west') > 0.7


def is_working(plant: Plant) -> bool:
    return plant.body.last.activity == 'working'


def holds_load(plant: Plant) -> bool:
    return bool(plant.simulation.terrain.parcels.held_by(ROBOT))


def is_cycling(plant: Plant) -> bool:
    station = plant.simulation.ledger.stations.get('slot')
    return bool(station and station.command and station.command.is_open)


def has_recorded(location: str, holder: str, plant: Plant) -> bool:
    row = plant.simulation.ledger.loads.rows.get('tote')
    return bool(plant.cancelled or (row and (row.location, row.holder) == (location, holder)))


def is_kit_whole(plant: Plant) -> bool:
    is_packed = plant.simulation.terrain.parcels.inside == {'tote': 'box'}
    return bool(plant.cancelled) or (is_packed and has_recorded('load', 'box', plant))


def is_docked(plant: Plant) -> bool:
    is_there = plant.errand is Errand.CHARGE and plant.metres_to('dock') < 0.3
    return is_there and not plant.is_walking and plant.battery(ROBOT) < 0.8


def is_charged(plant: Plant) -> bool:
    return plant.battery(ROBOT) > 0.3


def leaves_the_swap(plant: Plant) -> str:
    is_off = plant.is_walking and plant.metres_to('dock') > 0.5 and not is_charged(plant)
    return f'{ROBOT} walks off while a person changes its battery' if is_off else ''


def is_out(plant: Plant, robot: str = ROBOT) -> bool:
    """Return whether a robot stands on an evacuation place."""
    places = plant.simulation.terrain.places_of('evacuation')
    return any(separation(plant.pose(robot), at) < 1.0 for at in places)


def is_home(plant: Plant) -> bool:
    return plant.metres_to('slot') < 1.0


RETREATS = {'retreat_m': 3}
TOTE = Setup(loads={'tote': 'source'})
MACHINE = replace(TOTE, team={'stations': {'slot': {}}}, coordination=RETREATS)
EAST = Setup(starts=('east', 'out_2', 'out_1'))
ZONE = {'zones': {'aisle': {'lanes': [['east', 'far']]}}}
COLD = {'kind': 'no_radio', 'polygon': [[8, -3], [12, -3], [12, 3], [8, 3]], 'max_silence_s': 60}
LIFT = replace(
    EAST,
    places={'cabin': (9.5, 0, '', {'level': 'top'}), 'lobby': (6, 0, 'cabin', {'level': 'top'})},
    world={
        'levels': {'ground': {'elevation': 0}, 'top': {'elevation': 4}},
        'lifts': {'lift': {'places': ['far', 'cabin'], 'wait_s': 2, 'travel_s': 5}},
    },
)
MARKED_LIFT = {'lifts': {'lift': {**LIFT.world['lifts']['lift'], 'no_radio': True}}}
BEAM = {'name': 'beam', 'place': 'west', 'size': [2.2, 0.12, 0.12], 'carriers': 2}
VEHICLE = {'name': 'agv', 'manufacturer': 'muster', 'serial_number': 'agv', 'home': 'unload'}
ROAD = {
    'load': (9.5, 2, 'far', {}),
    'unload': (9.5, 5, 'load', {}),
    'bay': (9.5, -3, 'far', {'kind': 'evacuation'}),
}
FLEET = {'broker': {'host': '127.0.0.1', 'tls': False}, 'vehicles': [VEHICLE | {'radius_m': 0.35}]}
PICK = step('pick', 'source')
TEND = (
    PICK,
    step('drop', 'slot'),
    step('go_to', 'middle'),
    step('command', station='slot', command='cycle'),
)
UNLOAD = step('pick', 'slot'), step('drop', 'middle')

ACTIVITIES = (
    Activity(
        'walking', (Row.TASK, 'go_to'), task('go_to', 'source'), lambda plant: plant.is_walking
    ),
    Activity(
        'queueing',
        (),
        then(
            task('work', 'far', robot='r2'),
            lambda plant: plant.pose('r2').x > 7.5,
            task('go_to', 'far', robot=ROBOT),
        ),
        lambda plant: (
            plant.kind
            and not plant.is_walking
            and plant.body.executor.whereabouts.zone
            and plant.metres_to('far', 'r2') < 1
        ),
        Setup(starts=('middle', 'east', 'out_1'), world=ZONE),
    ),
    Activity(
        'grasping',
        ('pick',),
        mission(PICK, step('drop', 'west')),
        lambda plant: plant.body.last.grip and not holds_load(plant),
        TOTE,
    ),
    Activity(
        'carrying',
        ('carry_parcel',),
        task('carry_parcel', 'source', 'middle'),
        lambda plant: holds_load(plant) and plant.body.path,
        TOTE,
    ),
    Activity(
        'dropping',
        ('drop',),
        mission(PICK, step('go_to', 'middle'), step('drop')),
        lambda plant: plant.kind == 'drop' and holds_load(plant),
        replace(TOTE, coordination=RETREATS),
    ),
    Activity(
        'carrying_as_pair',
        ('carry_together',),
        task('carry_together', 'west', 'middle', robots_needed=2, parameters={'parcel': 'beam'}),
        lambda plant: holds_load(plant) and plant.locate_load('beam').pose.x > 0.3,
        Setup(starts=('source', 'out_1', 'out_3'), world={'parcels': [BEAM]}),
    ),
    Activity(
        'hand_over',
        (MEET,),
        task('hand_over', 'press', 'load', 'unload', 'press'),
        lambda plant: plant.kind == 'drop' and holds_load(plant),
        Setup(
            starts=('east', 'middle', 'out_1'),
            places=ROAD,
            team={'vda5050': FLEET},
            loads={'tote': 'press'},
        ),
    ),
    Activity('working', (), task('work', 'source'), is_working, Setup(coordination=RETREATS)),
    Activity(
        'once_step',
        (Row.ONCE, 'once'),
        mission(step('go_to', 'source'), step('work', once=True)),
        is_working,
        Setup(coordination=RETREATS),
    ),
    Activity(
        'ros_action',
        ('optional', 'retries'),
        mission(step('action', 'source', optional=True, retries=1)),
        is_working,
    ),
    Activity(
        'using_a_machine',
        ('station',),
        then(
            mission(step('work', 'source', station='source')),
            lambda plant: plant.kind,
            mission(step('go_to', 'out_3'), step('command', station='source', command='cycle')),
        ),
        is_working,
        Setup(team={'stations': {'source': {}}}),
    ),
    Activity(
        'machine_cycle',
        (Row.CYCLE, 'command'),
        mission(*TEND, *UNLOAD, on_cancel=UNLOAD),
        is_cycling,
        MACHINE,
    ),
    Activity(
        'confirmation',
        (CONFIRM,),
        mission(PICK, step('go_to', 'west'), step(CONFIRM), step('drop')),
        lambda plant: plant.at_step(CONFIRM),
        TOTE,
    ),
    Activity(
        'handed_to_person',
        (),
        then(
            mission(PICK, step('go_to', 'west'), step(CONFIRM), step('drop', 'west')),
            lambda plant: plant.at_step(CONFIRM) and not plant.is_walking,
            lambda plant: plant.remove_load('tote'),
        ),
        lambda plant: plant.at_step(CONFIRM),
        TOTE,
        partial(has_recorded, 'handed_over', 'west'),
    ),
    Activity(
        'kitting',
        ('into',),
        mission(
            PICK, step('drop', 'west', into='box'), step('pick', 'west'), step('drop', 'source')
        ),
        lambda plant: plant.kind == 'drop' and plant.metres_to('west') < 0.4,
        Setup(loads={'tote': 'source', 'box': 'west'}),
        is_kit_whole,
    ),
    Activity(
        'dispensing',
        ('transfer', 'may_stay'),
        mission(
            step('go_to', 'slot'),
            step('command', station='slot', command='dispense', parameters={'parcel': 'tote'}),
            step('go_to', 'middle'),
        ),
        is_cycling,
        Setup(starts=('middle', 'out_2', 'out_3'), team=MACHINE.team, coordination=RETREATS),
        partial(has_recorded, 'handed_over', 'middle'),
    ),
    Activity(
        'clean_up',
        (),
        then(
            mission(*TEND, *UNLOAD, on_cancel=UNLOAD), lambda plant: plant.kind == 'go_to', cancel
        ),
        lambda plant: plant.kind in ('pick', 'drop'),
        MACHINE,
    ),
    Activity(
        'lift_ride', (), task('go_to', 'lobby'), lambda plant: plant.pose(ROBOT).x > 9.2, LIFT
    ),
    Activity(
        'lift_without_radio',
        (),
        task('go_to', 'lobby'),
        lambda plant: plant.pose(ROBOT).x > 9.2 and not plant.robot.has_radio,
        replace(LIFT, world={**LIFT.world, **MARKED_LIFT}),
    ),
    Activity(
        'crossing',
        (Row.CROSSING,),
        task('work', 'far'),
        lambda plant: not plant.robot.has_radio,
        replace(EAST, world={'areas': {'cold': COLD}}),
    ),
    Activity(
        'steps_without_radio',
        (),
        mission(step('go_to', 'far'), step('work', once=True)),
        is_working,
        replace(EAST, world={'areas': {'cold': COLD}}),
    ),
    Activity(
        'retreat',
        (Row.RETREAT,),
        then(
            task('go_to', 'press'),
            lambda plant: plant.pose(ROBOT).x > 3.5,
            lambda plant: plant.gap(9),
        ),
        lambda plant: plant.is_walking and plant.body.executor.guard.retreat.is_on,
        Setup(starts=('west', 'out_1', 'dock'), coordination=RETREATS),
    ),
    errand(
        'making_way',
        Errand.MAKE_ROOM,
        task('go_to', 'west', robot='r2'),
        Setup(starts=('west', 'out_1', 'out_3')),
    ),
    errand(
        'leaving_a_zone',
        Errand.WAY_OUT,
        task('go_to', 'far'),
        replace(EAST, world=ZONE),
        is_done=lambda plant: plant.metres_to('far') > 0.7,
    ),
    errand(
        'going_home',
        Errand.WAY_HOME,
        lambda plant: plant.call('send_home', ROBOT),
        Setup(robot={'home': 'slot'}),
        is_done=is_home,
    ),
    errand('going_ahead', Errand.WAY_AHEAD, order_for_later, has_task=True),
    errand(
        'going_idle', Errand.IDLE, task('go_to', 'source'), Setup(coordination={'idle': 'home'})
    ),
    errand(
        'setting_down',
        Errand.SET_DOWN,
        then(
            task('carry_parcel', 'source', 'middle'),
            lambda plant: plant.pose(ROBOT).x > 1.2,
            cancel,
        ),
        replace(
            TOTE, world={'doors': [{'name': 'door', 'lane': ['west', 'middle'], 'is_open': True}]}
        ),
    ),
    errand(
        'letting_go',
        Errand.LET_GO,
        then(
            mission(PICK, step('go_to', 'west'), step(CONFIRM), step('drop')),
            lambda plant: plant.at_step(CONFIRM),
            cancel,
        ),
        TOTE,
    ),
    Activity(
        'charging',
        (Row.DOCKED, Errand.CHARGE, 'charge'),
        drain,
        is_docked,
        is_done=is_charged,
        has_task=False,
    ),
    Activity(
        'swap',
        (Row.SWAP,),
        then(drain, lambda plant: plant.is_walking, lambda plant: plant.swap_battery('r2', 0.25)),
        is_docked,
        Setup(motion={'charge_w': 0, 'swap_s': 10, 'swap_by_hand': True}),
        is_charged,
        offence=leaves_the_swap,
        has_task=False,
    ),
    Activity(
        'sitting_down',
        (Errand.LAST_STOP, 'sit_down'),
        run_low_without_dock,
        lambda plant: plant.errand is Errand.LAST_STOP,
        Setup(places={'dock': (-2.5, 0, 'west', {'kind': 'seat'})}, motion={'sit_below': 0.08}),
        lambda plant: plant.metres_to('dock') < 0.5,
        has_task=False,
    ),
    errand('evacuating', Errand.EVACUATE, lambda plant: plant.call('evacuate'), is_done=is_out),
    Activity(
        'walking_back',
        (),
        mission(step('go_to', 'far'), step('work')),
        is_returning,
        replace(EAST, world={'areas': {'cold': COLD}}),
    ),
    Activity(
        'standing_stopped',
        (Row.STOP,),
        then(task('go_to', 'source'), has_set_out, lambda plant: plant.call('estop')),
        lambda plant: plant.body.is_stopped,
        end=lambda plant: plant.ask('release_estop'),
    ),
    Activity(
        'standing_held',
        (Row.HOLD, Row.PAUSE),
        then(task('go_to', 'source'), has_set_out, lambda plant: plant.call('pause', hold=True)),
        lambda plant: plant.simulation.ledger.duty.pause and not plant.is_walking,
        end=lambda plant: plant.ask('resume'),
    ),
    Activity(
        'awaiting_help',
        (Row.HELP,),
        task('tricky', 'source'),
        lambda plant: plant.simulation.ledger.duty.help_for(ROBOT),
        end=lambda plant: plant.ask('perform', 'help_retry', robot=ROBOT),
    ),
    Activity(
        'without_leader',
        (Row.LEADERLESS,),
        order_without_leader,
        lambda plant: plant.running and plant.running.is_alone,
        Setup(senses_others=True),
    ),
)

NO_ACTIVITY = {
    Row.STANDBY: 'the body has begun nothing, so there is nothing to interrupt',
    Row.TURN_BACK: 'it only ends other work, and the walk out of the zone follows',
    Errand.DRIVEN: 'it is what take_control makes of any errand',
    Row.STEP_ASIDE: 'it is the pair of making_way and evacuate',
    **dict.fromkeys(('name', 'when', 'inputs', 'task'), 'the ledger applies it between two steps'),
    **dict.fromkeys(
        ('inspect', 'hold', 'stand_by', 'open_door'), 'it is a walk, and work on the spot'
    ),
}
"""The activities, step rules and skills that have no row of their own, with the reason."""


def uncovered() -> list[str]:
    """Return the rows of muster's own tables for which no activity stands."""
    skills = (
        x.name for x in entry_points(group='muster.skills') if x.module.startswith('muster.')
    )
    covered = {one for activity in ACTIVITIES for one in activity.covers} | NO_ACTIVITY.keys()
    return [str(one) for one in (*Errand, *Row, *skills, *WAITS, *RULES) if one not in covered]
