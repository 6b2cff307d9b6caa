# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The columns of `interruptions.py`. Each strikes at once, and returns when it is over."""

from __future__ import annotations

import json
import random
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from functools import partial

from msgspec import to_builtins
from parts.interruptions.activities import is_out
from parts.interruptions.plant import LOAD_WAIT_S, ROBOT, Plant

from muster.client import NoTeamError, RefusedError
from muster.core.missions import as_asked
from muster.core.operations.table import OPERATIONS
from muster.core.types import Step, Stop, TaskSpec
from muster.runtime.faults.failures import FAILURES, MEND
from muster.scenarios.checks.orders import ENDS
from muster.selftest.shifts.requests import Subjects, draw_arguments
from muster.simulation.referees.referee import InvariantViolationError

LASTS_S, GAP_S, PATIENCE_S = 6.0, 8.0, 120.0
INPUTS = {
    'input_silent': 'odometry',
    'input_late': 'objects',
    'input_frozen': 'objects',
    'input_other_clock': 'objects',
}
"""The input that each of these failures strikes. `bench/sight.py` plays those of cameras."""
REFUSALS = (
    'would lose its floor',
    'cannot hear of that',
    'only the missions of a hand_over',
    'no robot has it',
    'the site is being evacuated',
    'is DONE',
    'works at no task by itself',
    'waits for help already',
    'sets out with other tasks',
    'may undo the steps',
    'robots cannot charge here',
)
"""Words of the refusals that make a pair impossible. After any other, it counts as missed."""


class MissedError(Exception):
    """The interruption has not struck."""


class UnfinishedError(Exception):
    """The team has not done what it was asked for."""


class ImpossibleError(Exception):
    """The pair cannot occur, for the reason given."""


@dataclass(frozen=True)
class Interruption:
    """Something that can befall a robot."""

    name: str
    covers: str
    """Its row in the table of operations or of failures, if it has one."""
    play: Callable[[Plant], object]
    is_request: bool = False
    needs_task: bool = False


def require(has_struck: object, what: str) -> None:
    if not has_struck:
        raise MissedError(what)


def request(plant: Plant, method: str, *arguments: object, **options: object) -> None:
    """Make a request, again while the team has no leader. A refusal states why it cannot be."""
    for _ in range(10):
        error = plant.ask(method, *arguments, **options)
        if not isinstance(error, NoTeamError):
            break
    if isinstance(error, RefusedError) and any(one in str(error) for one in REFUSALS):
        raise ImpossibleError(f'the team refuses it: {error}')
    require(error is None, f'{method}: {error}')


def let_it_hear(plant: Plant) -> None:
    """Leave an order in force until the robot has had time to hear of it."""
    plant.wait(lambda: plant.robot.has_radio, PATIENCE_S)
    plant.run(LASTS_S)


def gap(plant: Plant, seconds: float) -> None:
    plant.gap(seconds)
    require(not plant.robot.has_radio, 'the robot has radio')
    plant.run(seconds)


def without_radio(plant: Plant, play: Callable[[Plant], object]) -> None:
    plant.gap(GAP_S)
    require(not plant.robot.has_radio, 'the robot has radio')
    play(plant)


def stop(plant: Plant, robots: tuple[str, ...]) -> None:
    error = plant.ask('estop', *robots)
    require(error or plant.body.is_stopped, 'the stop neither arrived nor failed')
    let_it_hear(plant)
    if plant.robot.has_radio and not plant.body.is_stopped:
        text = f'{ROBOT} has radio again, and its brake is off'
        raise InvariantViolationError('I19', plant.simulation.agenda.now, text)
    plant.ask('release_estop', *robots)


def evacuate(plant: Plant) -> None:
    def is_over() -> bool:
        are_out = all(is_out(plant, name) for name in plant.simulation.robots)
        return are_out or 'evacuation_incomplete' in plant.alerts

    was_on = plant.simulation.ledger.duty.is_evacuating
    request(plant, 'evacuate')
    if not plant.wait(is_over, PATIENCE_S):
        raise UnfinishedError('the evacuation is incomplete, and no alert says so')
    if not was_on:
        request(plant, 'end_evacuation')


def shut_down(plant: Plant) -> None:
    request(plant, 'shutdown')
    plant.wait(lambda: plant.robot.has_radio and not plant.kind, PATIENCE_S)
    cut_power(plant, *plant.simulation.robots)


def task_of(plant: Plant) -> str:
    """The robot's own task, or else the oldest."""
    tasks = [one.id for one in plant.open_tasks]
    require(tasks, 'no task is open')
    return plant.body.doing[0] if plant.body.doing[0] in tasks else tasks[0]


def cancel(plant: Plant) -> None:
    task_id = task_of(plant)
    plant.cancelled.update([task_id], (one.id for one in plant.open_tasks if one.hand_over))
    request(plant, 'cancel', task_id)


def revive(plant: Plant) -> None:
    """Cancel a task by mistake. The task that takes its place has to be done."""
    task_id = task_of(plant)
    cancel(plant)
    plant.wait(lambda: task_id not in [one.id for one in plant.open_tasks], PATIENCE_S)
    request(plant, 'perform', 'revive', task_id=task_id)


def take_control(plant: Plant) -> None:
    """Keep the robot until it has heard of that for a while, and give it back."""
    request(plant, 'perform', 'take_control', robot=ROBOT)
    let_it_hear(plant)
    request(plant, 'perform', 'help_retry', robot=ROBOT)


def amend(plant: Plant) -> None:
    """Send the task to another place; give a mission one more step."""
    task = plant.simulation.ledger.tasks[task_of(plant)]
    if steps := task.spec.steps:
        last = Step(kind='go_to', stops=(Stop(place='middle'),))
        spec = TaskSpec(kind='', steps=(*map(as_asked, steps), last))
        request(
            plant, 'perform', 'amend', task_id=task.id, spec=to_builtins(spec), fields=['steps']
        )
    else:
        request(plant, 'amend', task.id, stops=[*task.spec.stops[:-1], 'slot'])


def leave(plant: Plant) -> None:
    for task in plant.open_tasks:  # Nobody else can deliver what a machine has put on the robot.
        if task.spec.robot == ROBOT or any(step.transfer for step in task.spec.steps):
            plant.cancelled.add(task.id)
    request(plant, 'leave', ROBOT)
    plant.answers_alerts = True
    if not plant.wait(lambda: ROBOT in plant.crew.in_workshop, 2 * PATIENCE_S):
        raise UnfinishedError('the robot has not left')


def change_site(plant: Plant) -> None:
    world = plant.setup.world_file()
    world['places']['middle']['y'] -= 1.2
    if not plant.setup.loads:
        world['places']['source']['x'] += 1.2
    if 'areas' in world:
        world['places']['far']['y'] += 1.5
    request(plant, 'apply_site', json.dumps(world, indent=1))


def cut_power(plant: Plant, *names: str, loses_power: bool = True) -> None:
    robots = [plant.simulation.robots[name] for name in names]
    require(all(one.is_up for one in robots), 'a robot is off already')
    plant.simulation.note(f'fault: the processes of {", ".join(names)} end')
    for one in robots:
        one.crash(loses_power)
    plant.run(LASTS_S if loses_power else 2.0)
    for one in robots:
        one.boot()


def lose_leader(plant: Plant) -> None:
    require(plant.leader, 'nobody leads')
    cut_power(plant, plant.leader)


def fall(plant: Plant) -> None:
    plant.inject('push', ROBOT)
    require(plant.body.has_fallen, 'the robot stands')
    plant.run_until(lambda: not plant.body.has_fallen)


def run_low(plant: Plant) -> None:
    plant.body.battery.lose(plant.battery(ROBOT) - 0.05)
    require(plant.battery(ROBOT) < 0.06, 'the battery is not low')
    plant.run(2.0)


def any_failure(plant: Plant, name: str) -> None:
    plant.inject(name, ROBOT)
    plant.run(LASTS_S)
    plant.inject(MEND, ROBOT)


def fail_input(plant: Plant, name: str, sensor: str) -> None:
    plant.inject(name, ROBOT, sensor=sensor, duration_s=LASTS_S)
    require(plant.body.input_faults, f'the robot has no input {sensor}')
    plant.run(LASTS_S)


def any_operation(plant: Plant, name: str) -> None:
    """Aim a request at the robot and its task, and then send the one that ends it."""
    spec = TaskSpec(kind='go_to', stops=(Stop(place='slot'),))
    subjects = Subjects([ROBOT], ['a'], [('west', 'middle')], lambda: spec, plant.now)
    arguments = draw_arguments(random.Random(0), OPERATIONS[name], subjects)
    if 'task_id' in arguments:
        arguments['task_id'] = task_of(plant)
    request(plant, 'perform', name, **arguments)
    for ending in (one for one, ended in ENDS.items() if name in ended):
        let_it_hear(plant)
        plant.ask('perform', ending, **arguments)


def _operation(name: str, play: Callable[[Plant], object] | None = None) -> Interruption:
    needs_task = 'task_id' in OPERATIONS[name].arguments
    return Interruption(name, name, play or partial(any_operation, name=name), True, needs_task)


NAMED = (
    Interruption('short_gap', 'roaming', partial(gap, seconds=GAP_S)),
    Interruption('long_gap', 'roaming', partial(gap, seconds=LOAD_WAIT_S + LASTS_S)),
    Interruption('stop_of_one', '', partial(stop, robots=(ROBOT,)), is_request=True),
    Interruption('stop_of_all', '', partial(stop, robots=()), is_request=True),
    _operation('hold'),
    _operation('evacuate', evacuate),
    _operation('shutdown', shut_down),
    _operation('cancel', cancel),
    _operation('revive', revive),
    _operation('take_back'),
    _operation('take_control', take_control),
    _operation('amend', amend),
    _operation('leave', leave),
    _operation('apply_site', change_site),
    Interruption('process_kill', 'process_kill', lambda x: cut_power(x, ROBOT, loses_power=False)),
    Interruption('lost_leader', '', lose_leader),
    Interruption('power_cut', '', lambda plant: cut_power(plant, *plant.simulation.robots)),
    Interruption('fall', 'push', fall),
    Interruption('low_battery', 'battery_fault', run_low),
    *(Interruption(x, x, partial(fail_input, name=x, sensor=INPUTS[x])) for x in INPUTS),
)
LEFT_OUT = {
    'it ends an interruption, or answers an alert': (
        'mend confirm resume_task resume end_evacuation call_back resume_robot open_lane unpin '
        'clear_floor acknowledge find_load remove_load help_take help_take_over help_release '
        'help_retry help_skip help_done help_give_up report_command'
    ),
    'it takes no body from its work': (
        'submit check set_schedule remove_schedule save_job remove_job note_delivery '
        'skip_delivery pause_rollout resume_rollout promote_rollout roll_back start_rollout '
        'freeze_learning thaw_learning reset_learning'
    ),
    'in virtual time it is a fall': (
        'torque_loss locked_joint payload_shift slippery_floor brown_out thermal_throttle'
    ),
    'in virtual time it is the same as sensor_dropout': (
        'fan_failure poisoned_weights model_kill memory_pressure cpu_starvation sensor_freeze '
        'sensor_bias sensor_drift sensor_noise sensor_nan'
    ),
}
"""Operations and failures that are not played, by reason."""
FURTHER = (
    'replace_task interrupt report_station pause set_time send_home pause_robot pin close_lane '
    'sensor_dropout camera_blackout partition radio_range occlusion dead_spot message_loss '
    'message_delay low_bandwidth blocked_aisle jammed_door slow_disk fast_clock slow_clock '
    'process_pause'
)
"""Those that are played only on request, to keep the table affordable."""


def interruptions(with_further: bool = False) -> Iterator[Interruption]:
    """Yield the named ones, and each operation or failure of which this module says nothing."""
    known = {one.covers for one in NAMED}.union(*map(str.split, LEFT_OUT.values()))
    known.update(() if with_further else FURTHER.split())
    failures = (
        Interruption(x, x, partial(any_failure, name=x)) for x in FAILURES if x not in known
    )
    for one in (*NAMED, *(_operation(x) for x in OPERATIONS if x not in known), *failures):
        yield one
        if one.is_request:
            yield replace(
                one, name=f'{one.name}_unheard', play=partial(without_radio, play=one.play)
            )
