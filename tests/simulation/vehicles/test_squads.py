# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A team of several squads commands vehicles."""

from __future__ import annotations

import pytest

from muster.core.types import Step, Stop, TakeBack, TaskState
from muster.core.waits import WaitKind
from muster.simulation.faults import Crash

from .test_hand_over import MOMENTS, HandOverYard, only
from .yard import Yard


def play(yard: Yard) -> None:
    yard.is_over = lambda: yard.agenda.now > 10.0 and not yard.ledger.open_tasks()
    assert not yard.run().violation
    assert {task.state for task in yard.ledger.tasks.values()} == {TaskState.DONE}


def test_a_vehicle_competes_with_squads_and_outlasts_their_leader() -> None:
    yard = Yard(squads=3)
    yard.submit(5.0, 'near', 'go_to', 'n')
    yard.submit(5.0, 'far', 'go_to', 's')
    yard.submit(6.0, 'named', 'pick', 'ne', robot='cart')
    yard.agenda.at(8.0, lambda: yard.inflict(Crash(8.0, 5.0, (yard.leader,))))
    play(yard)
    assert [yard.task(x).robot == 'cart' for x in ('near', 'far', 'named')] == [True, False, True]
    assert (yard.bites['crashes'], yard.bites['actions of vehicles: pick']) == (1, 1)


def test_a_task_that_a_squad_has_not_begun_has_a_cause_in_every_squad() -> None:
    yard = Yard(robots=4, squads=2, seconds=7.0)
    yard.submit(4.0, 'first', 'go_to', 'ne', robot='robot_1')
    yard.submit(5.0, 'second', 'go_to', 'se', robot='robot_1')
    assert not yard.run().violation
    answers = [one.host.explain(yard.task('second').id) for one in yard.robots.values()]
    assert {one.waits[0].blocked_by for one in answers if one} == {'robot_1', 'squad_0'}


def test_the_vehicle_of_a_hand_over_waits_for_a_busy_squad_which_does_not_wait_for_it() -> None:
    yard = HandOverYard(robots=2, squads=2, seconds=9.0)
    for robot, place in zip(yard.robots, ('ne', 'se'), strict=True):
        yard.submit(3.0, robot, 'go_to', place, robot=robot)
    assert not yard.run().violation
    load, carry, _ = yard.parts()
    assert (load.state, carry.state) == (TaskState.AWARDED, TaskState.AWARDED)

    def causes(task):
        answers = (one.host.explain(task.id) for one in yard.robots.values())
        return {(x.kind, x.blocked_by) for one in answers if one for x in one.waits}

    assert causes(carry) == {(WaitKind.READINESS, load.robot)}
    assert causes(load) <= {
        (WaitKind.ROBOT, load.robot),
        *((WaitKind.QUEUE, robot) for robot in yard.robots),
    }
    assert causes(load)


def test_a_stop_that_only_a_robot_without_a_seat_hears_holds_a_vehicle() -> None:
    yard, paused = Yard(robots=2, squads=2), []

    def tell(is_stopped: bool) -> None:
        paused.append(yard.fleet.vehicles['cart'].is_paused)
        robot = next(one for one in yard.robots.values() if one.host.top_replica() is None)
        robot.hear_estop(f'eve/{is_stopped}', ['cart'], is_stopped)

    yard.agenda.at(4.0, lambda: tell(True))
    yard.agenda.at(6.0, lambda: yard.stop_vehicle('cart', False))  # late, and of no known stop
    yard.agenda.at(10.0, lambda: tell(False))
    yard.agenda.at(10.0, lambda: yard.stop_vehicle('cart', False))
    yard.submit(
        5.0, 'tour', 'mission', steps=(Step(kind='go_to', stops=(Stop(place='n'),)),), robot='cart'
    )
    play(yard)
    assert paused == [False, True] and not yard.fleet.vehicles['cart'].is_paused


def test_a_vehicle_goes_on_with_a_mission_that_a_robot_began() -> None:
    yard = Yard(robots=2, squads=2)
    steps = tuple(Step(kind='go_to', stops=(Stop(place=x),)) for x in ('n', 'ne'))
    yard.agenda.at(3.0, lambda: yard.stop_vehicle('cart'))
    yard.submit(5.0, 'tour', 'mission', steps=steps)
    # A signed release reaches only the leader, and the other robot has no seat.
    yard.agenda.at(8.0, lambda: yard.robots[yard.leader].stop_vehicle('cart', False))
    yard.ask(12.0, TakeBack('back', 'task_0001'))
    play(yard)
    assert (yard.task('tour').robot, yard.task('tour').attempt) == ('cart', 2)


@pytest.mark.parametrize('moment', only('landing', ['landing', *MOMENTS]))
def test_a_hand_over_spans_squads_although_a_humanoid_dies(moment: str) -> None:
    yard = HandOverYard(squads=3)

    def kill(parts) -> None:
        task = parts.unload if parts.load.state is TaskState.DONE else parts.load
        yard.inflict(Crash(yard.agenda.now, 3.0, (task.progress.robot,)))

    yard.when(MOMENTS.get(moment, lambda _: bool(yard.terrain.parcels.riding)), kill)
    yard.play()
    yard.assert_delivered()
    assert yard.bites['crashes'] == 1


@pytest.mark.soak
@pytest.mark.parametrize('homes', [('nw',), ('nw', 'ne')])
@pytest.mark.parametrize('at', [5.0, 6.0])
def test_two_hand_overs_take_turns_with_three_levels(homes: tuple[str, ...], at: float) -> None:
    yard = HandOverYard(
        vehicles={f'cart_{home}': {'home': home} for home in homes},
        squads=3,
        team_fields={'between_squads': {'most_squads': 2}},
    )
    yard.submit(at, 'second', 'hand_over', 'se', 'n', 's', 'sw')
    yard.play()
    yard.assert_delivered()
    yard.assert_delivered('second', 'crate', 'sw')
