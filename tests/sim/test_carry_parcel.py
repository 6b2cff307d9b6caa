# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""carry_parcel on bodies without physics: the parcel arrives, whoever had it before and wherever
it was left."""

import math
from dataclasses import replace

import pytest

from muster.core.types import ConfigurationError, Outcome, Stop, TaskSpec
from muster.runtime.files.world_file import World
from muster.skills.carry_parcel import CarryParcel
from muster.skills.go_to import GoTo
from muster.skills.inspect import Inspect
from muster.skills.pick_drop import Drop, Pick

from .crew import Crew, Member
from .stage import warehouse
from .tasks import task

PICK, PLACE = (6.0, 0.0), (-2.2, 0.4)
NAMED = '{"parcel": "parcel_3"}'


@pytest.fixture(scope='module')
def world() -> World:
    return warehouse()


def _carry(world: World, parameters: str = NAMED) -> CarryParcel:
    return CarryParcel(
        task('carry_parcel', 'pick_middle', 'shelf_a_south', parameters=parameters), world
    )


def _lies_at_place(crew: Crew, parcel: str = 'parcel_3') -> bool:
    at = crew.objects[parcel]
    held = any(body.holds == parcel for body in crew.bodies.values())
    return not held and math.hypot(at.x - PLACE[0], at.y - PLACE[1]) < 1.0


def _run_until(crew: Crew, body: Member, activity: str) -> None:
    while not body.step.activity.startswith(activity):
        assert not crew.run(0.05), body.step.detail
        assert crew.now_s < 90.0


@pytest.mark.parametrize('parameters', ['', '{}', NAMED])
def test_the_parcel_at_the_pick_is_brought_to_the_place(world: World, parameters: str) -> None:
    crew = Crew({'a': (5.2, -3.4, 0.0)}, {'parcel_1': (6.0, 3.4), 'parcel_3': PICK})
    body = crew.perform('a', _carry(world, parameters))
    told = [0.0]
    while not crew.run(0.05) and crew.now_s < 90.0:
        told.append(body.step.progress)
    assert body.end.outcome is Outcome.SUCCEEDED
    assert told == sorted(told)
    assert _lies_at_place(crew)
    assert crew.objects['parcel_1'].y == 3.4


def test_a_named_parcel_is_fetched_from_where_somebody_dropped_it(world: World) -> None:
    crew = Crew({'a': (5.2, -3.4, 0.0)}, {'parcel_3': (1.0, -3.6)})
    crew.perform('a', _carry(world))
    assert crew.run(90.0)
    assert crew['a'].end.outcome is Outcome.SUCCEEDED
    assert _lies_at_place(crew)


@pytest.mark.parametrize(
    ('at', 'parameters'), [((0.4, 2.6), ''), (PICK, '{"not_parcels": ["parcel_3"]}')]
)
def test_without_a_name_the_parcel_of_another_task_is_left_alone(
    world: World, at: tuple[float, float], parameters: str
) -> None:
    crew = Crew({'a': (5.2, -3.4, 0.0)}, {'parcel_3': at})
    crew.perform('a', _carry(world, parameters))
    assert crew.run(25.0)
    assert math.dist((crew['a'].pose.x, crew['a'].pose.y), PICK) < 1.0
    assert crew['a'].end.outcome is Outcome.TASK_FAILED
    assert 'no parcel lies at pick_middle' in crew['a'].end.detail


def test_the_parcel_in_hand_is_reported_by_name(world: World) -> None:
    crew = Crew({'a': (5.2, 0.0, 0.0)}, {'parcel_3': PICK})
    body = crew.perform('a', _carry(world, ''))
    _run_until(crew, body, 'taking')
    assert body.step.carries == ''
    _run_until(crew, body, 'bringing')
    assert body.step.carries == 'parcel_3'


def test_a_parcel_that_lies_at_the_place_already_needs_no_carrying(world: World) -> None:
    crew = Crew({'a': (5.2, 0.0, 0.0)}, {'parcel_3': (-2.2, 0.9)})
    crew.perform('a', _carry(world))
    assert crew.run(1.0)
    assert crew['a'].end.outcome is Outcome.SUCCEEDED
    assert 'already' in crew['a'].end.detail


def test_a_robot_that_still_holds_its_parcel_goes_on_with_it(world: World) -> None:
    crew = Crew({'a': (0.2, 0.0, 3.14)}, {'parcel_3': (0.5, 0.0)})
    crew['a'].holds = 'parcel_3'
    body = crew.perform('a', _carry(world))
    crew.run(0.2)
    assert body.step.activity.startswith('bringing')
    assert crew.run(60.0)
    assert body.end.outcome is Outcome.SUCCEEDED
    assert _lies_at_place(crew)


def test_a_robot_that_holds_something_else_puts_it_down_first(world: World) -> None:
    crew = Crew({'a': (0.2, 0.0, 3.14)}, {'parcel_1': (0.5, 0.0), 'parcel_3': PICK})
    crew['a'].holds = 'parcel_1'
    crew.perform('a', _carry(world))
    assert crew.run(90.0)
    assert crew['a'].end.outcome is Outcome.SUCCEEDED
    assert _lies_at_place(crew)
    assert crew.objects['parcel_1'].x < 1.0


def test_a_parcel_lost_on_the_way_is_taken_up_again(world: World) -> None:
    crew = Crew({'a': (5.2, 0.0, 0.0)}, {'parcel_3': PICK})
    body = crew.perform('a', _carry(world))
    _run_until(crew, body, 'bringing')
    crew.run(4.0)
    assert body.holds == 'parcel_3'
    body.holds = ''
    assert crew.run(90.0)
    assert body.end.outcome is Outcome.SUCCEEDED
    assert _lies_at_place(crew)


def test_a_parcel_in_a_lost_robots_hands_is_waited_for_and_taken(world: World) -> None:
    crew = Crew({'a': (5.2, 0.0, 0.0), 'lost': (0.2, 0.0, 0.0)}, {'parcel_3': (0.5, 0.0)})
    crew['lost'].holds = 'parcel_3'
    body = crew.perform('a', _carry(world))
    _run_until(crew, body, 'taking')
    crew.run(3.0)
    assert not body.holds
    crew['lost'].holds = ''
    assert crew.run(90.0)
    assert body.end.outcome is Outcome.SUCCEEDED
    assert crew.closest_m > 0.5


def test_no_parcel_at_the_pick_fails_the_task_and_says_what_to_do(world: World) -> None:
    crew = Crew({'a': (5.2, 0.0, 0.0)}, {'parcel_1': (6.0, 3.4)})
    crew.perform('a', _carry(world, ''))
    assert crew.run(10.0)
    assert crew['a'].end.outcome is Outcome.TASK_FAILED
    assert 'no parcel lies at pick_middle; name one' in crew['a'].end.detail


def test_nobody_runs_after_a_parcel_that_another_robot_carries(world: World) -> None:
    crew = Crew({'a': (5.2, 0.0, 0.0), 'carrier': (0.2, 0.0, 0.0)}, {'parcel_3': (0.5, 0.0)})
    crew['carrier'].holds = 'parcel_3'
    crew.perform('a', _carry(world, ''))
    assert crew.run(10.0)
    assert crew['a'].end.outcome is Outcome.TASK_FAILED
    assert 'no parcel lies at pick_middle' in crew['a'].end.detail


def test_a_robot_without_its_camera_leaves_the_task_to_others(world: World) -> None:
    crew = Crew({'a': (5.2, 0.0, 0.0)})
    crew.view = lambda name, view=crew.view: replace(view(name), lost_capabilities={'camera'})
    crew.perform('a', _carry(world))
    assert crew.run(10.0)
    assert crew['a'].end.outcome is Outcome.ROBOT_FAILED


@pytest.mark.parametrize(
    ('stops', 'parameters', 'says'),
    [
        (('pick_middle',), '', 'two stops'),
        (('pick_middle', 'shelf_a_south'), '{"parcel": ["parcel_1"]}', 'no parcel'),
        (('pick_middle', 'shelf_a_south'), '{"parcl": "parcel_1"}', 'no parcl, only parcel'),
        (('pick_middle', 'shelf_a_south'), '[1]', 'JSON object'),
        (('pick_middle', 'shelf_a_south'), '{', 'not JSON'),
    ],
)
def test_what_cannot_be_carried_is_refused(
    world: World, stops: tuple, parameters: str, says: str
) -> None:
    with pytest.raises(ConfigurationError, match=says):
        CarryParcel(task('carry_parcel', *stops, parameters=parameters), world)


def _step(crew, skill):
    crew.perform('a', skill)
    assert crew.run(crew.now_s + 90.0)
    return crew['a'].end


def test_pick_keeps_hold_of_the_parcel_until_drop_has_brought_it(world):
    crew = Crew({'a': (5.2, -3.4, 0.0)}, {'parcel_1': (6.0, 3.4), 'parcel_3': PICK})
    picked = _step(crew, Pick(task('pick', 'pick_middle'), world))
    assert (picked.outcome, picked.carries) == (Outcome.SUCCEEDED, 'parcel_3')
    assert crew['a'].holds == 'parcel_3'
    assert _step(crew, Drop(task('drop', 'shelf_a_south'), world)).outcome is Outcome.SUCCEEDED
    assert _lies_at_place(crew)


@pytest.mark.parametrize(('kind', 'skill'), [('go_to', GoTo), ('inspect', Inspect)])
def test_steps_between_pick_and_drop_keep_hold_of_the_parcel(world, kind, skill):
    crew = Crew({'a': (5.2, -3.4, 0.0)}, {'parcel_3': PICK})
    _step(crew, Pick(task('pick', 'pick_middle'), world))
    between = TaskSpec(kind=kind, stops=(Stop('south_east'),), first_step=1)
    assert _step(crew, skill(between, world)).outcome is Outcome.SUCCEEDED
    assert crew['a'].holds == 'parcel_3'


def test_drop_without_a_stop_sets_the_parcel_down_at_once(world):
    crew = Crew({'a': (5.2, -3.4, 0.0)}, {'parcel_3': PICK})
    _step(crew, Pick(task('pick', 'pick_middle'), world))
    assert _step(crew, Drop(task('drop'), world)).outcome is Outcome.SUCCEEDED
    at = crew.objects['parcel_3']
    assert not crew['a'].holds
    assert math.dist((at.x, at.y), PICK) < 1.0


def test_drop_fails_when_the_parcel_was_lost(world):
    crew = Crew({'a': (5.2, -3.4, 0.0)}, {'parcel_3': PICK})
    end = _step(crew, Drop(task('drop', 'shelf_a_south'), world))
    assert end.outcome is Outcome.TASK_FAILED
