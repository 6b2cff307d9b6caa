# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Hand-overs in the deterministic simulation, with the real skills and a modelled vehicle."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from functools import partial
from typing import Any

import pytest
from tests.simulation.vehicles.yard import YARD, Yard

from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.planning.meeting_spots import spot_beside
from muster.core.ledger.hand_over.meetings import Parts, parts_with
from muster.core.ledger.task import Task
from muster.core.types import (
    Cancel,
    Interrupt,
    Patch,
    Pose2D,
    SetEvacuation,
    Step,
    Stop,
    TaskSpec,
    TaskState,
    separation,
)
from muster.execution.skills import installed_skills
from muster.extensions.vehicles.rules import courtesy, guest
from muster.extensions.vehicles.simulation.faults import (
    FATAL_ERROR,
    BrokerCut,
    BrokerOutage,
    VehicleTrouble,
)
from muster.runtime.files.world_file import Area, Parcel, World
from muster.simulation.faults import Crash

PARCELS = (Parcel(name='box', place='sw'), Parcel(name='crate', place='se'))
SITE = YARD.model_copy(update={'parcels': PARCELS})
STOPS = ('sw', 's', 'n', 'ne')


def is_at(task: Task, step: int) -> bool:
    return task.state is TaskState.EXECUTING and bool(task.progress and task.progress.step == step)


MOMENTS: dict[str, Callable[[Parts], bool]] = {
    'fetching': lambda parts: is_at(parts.load, 0),
    'bringing': lambda parts: is_at(parts.load, 1),
    'loading': lambda parts: is_at(parts.load, 3),
    'driving': lambda parts: is_at(parts.carry, 2) and is_at(parts.unload, 0),
    'unloading': lambda parts: is_at(parts.unload, 2),
    'delivering': lambda parts: is_at(parts.unload, 3),
}


def only(in_ci: object, cases: Iterable[object]) -> list[object]:
    """All cases, of which one is not left to `make soak`."""
    return [pytest.param(x, marks=() if x == in_ci else pytest.mark.soak) for x in cases]


class HandOverYard(Yard):
    """One order, from `sw` to `ne`. The run ends when all tasks have."""

    SKILLS = installed_skills()

    def __init__(self, parameters: str = '', stops: Sequence[str] = STOPS, **options: Any) -> None:
        super().__init__(**{'world': SITE, 'seconds': 400.0, **options})
        self.has_acted = False
        self.submit(5.0, 'order', 'hand_over', *stops, parameters=parameters)
        self.is_over = lambda: self.agenda.now > 10.0 and not self.ledger.open_tasks()

    def parts(self, name: str = 'order') -> Parts:
        parts = parts_with(self.ledger, self.task(name))
        assert parts is not None
        return parts

    def when(self, is_due: Callable[[Parts], bool], act: Callable[[Parts], None]) -> None:
        def look() -> None:
            if is_due(self.parts()):
                self.has_acted = True
                act(self.parts())
            else:
                self.agenda.after(0.05, look)

        self.agenda.at(7.0, look)

    def play(self) -> None:
        result = self.run()
        assert not result.violation
        assert not self.ledger.open_tasks(), 'nobody may wait for ever'

    def assert_delivered(self, name: str = 'order', parcel: str = 'box', goal: str = 'ne') -> None:
        assert [one.state for one in self.parts(name)] == [TaskState.DONE] * 3
        assert separation(self.terrain.parcels.poses[parcel], SITE.pose_of(goal)) < 1.0


def test_two_humanoids_and_a_vehicle_deliver_a_parcel() -> None:
    yard = HandOverYard(vehicles={'cart': {'home': 'nw'}, 'far': {'home': 'ne'}})
    rides: list[dict[str, str]] = []
    yard.when(MOMENTS['driving'], lambda _: rides.append(dict(yard.terrain.parcels.riding)))
    yard.play()
    yard.assert_delivered()
    load, carry, unload = yard.parts()
    assert rides == [{'box': carry.robot}]
    assert len({load.robot, unload.robot} - yard.vehicles.keys()) == 2
    assert [one.attempt for one in yard.parts()] == [1, 1, 1]


@pytest.mark.parametrize('moment', only('delivering', MOMENTS))
def test_the_parcel_arrives_although_the_humanoid_at_work_dies(moment: str) -> None:
    yard, victims = HandOverYard(), []

    def kill(parts: Parts) -> None:
        task = parts.unload if parts.load.state is TaskState.DONE else parts.load
        victims.append(task)
        yard.inflict(Crash(yard.agenda.now, 20.0, (task.robot,)))

    yard.when(MOMENTS[moment], kill)
    yard.play()
    yard.assert_delivered()
    assert yard.ledger.tasks[victims[0].id].attempt > victims[0].attempt


def test_a_loader_that_dies_as_the_parcel_lands_is_not_followed_by_a_second_loading() -> None:
    yard = HandOverYard()
    yard.when(
        lambda _: bool(yard.terrain.parcels.riding),
        lambda parts: yard.inflict(Crash(yard.agenda.now, 20.0, (parts.load.robot,))),
    )
    yard.play()
    yard.assert_delivered()
    assert yard.parts().load.attempt > 1


@pytest.mark.parametrize(
    'moment', only('driving', ['fetching', 'loading', 'driving', 'unloading'])
)
def test_a_vehicle_that_breaks_down_keeps_its_parcel(moment: str) -> None:
    yard, first = HandOverYard(vehicles={'cart': {'home': 'nw'}, 'far': {'home': 'ne'}}), []

    def stop(parts: Parts) -> None:
        first.append(parts.carry.robot)
        yard.inflict(VehicleTrouble(yard.agenda.now, 30.0, parts.carry.robot, FATAL_ERROR))

    yard.when(MOMENTS[moment], stop)
    yard.play()
    yard.assert_delivered()
    assert (yard.parts().carry.robot == first[0]) == (moment != 'fetching')


@pytest.mark.soak
@pytest.mark.parametrize('moment', ['loading', 'unloading'])
def test_a_vehicle_comes_back_to_its_meeting_after_an_evacuation(moment: str) -> None:
    yard = HandOverYard()

    def evacuate(_: Parts) -> None:
        yard.operators.ask(SetEvacuation('out', True))
        yard.ask(yard.agenda.now + 20.0, SetEvacuation('in', False))

    yard.when(MOMENTS[moment], evacuate)
    yard.play()
    yard.assert_delivered()
    assert yard.parts().carry.attempt > 1


def test_the_hands_of_a_loader_avoid_the_vehicle_until_they_are_let_reach_over_it():
    yard, avoided = HandOverYard(), {}

    def note(moment, parts):
        avoided[moment] = yard.robots[parts.load.robot].body._authority.hands.meeting
        yard.is_over = lambda: len(avoided) == 2

    for moment in ('bringing', 'loading'):
        act = partial(note, moment)
        yard.when(MOMENTS[moment], lambda x, act=act: yard.agenda.after(0.5, partial(act, x)))
    yard.run()
    assert avoided == {'bringing': 's', 'loading': ''}


@pytest.mark.soak
def test_the_hand_over_outlasts_the_broker() -> None:
    yard = HandOverYard()
    yard.when(MOMENTS['loading'], lambda _: yard.inflict(BrokerOutage(yard.agenda.now, 40.0)))
    yard.play()
    assert yard.has_acted
    yard.assert_delivered()


@pytest.mark.parametrize('moment', only('bringing', ['bringing', 'driving', 'delivering']))
def test_a_cancelled_order_tells_truly_where_its_parcel_is(moment: str) -> None:
    yard = HandOverYard(seconds=80.0)
    yard.is_over = lambda: False
    yard.when(MOMENTS[moment], lambda x: yard.operators.ask(Cancel('cancel', x.unload.id)))
    yard.play()
    order, parcels = yard.task('order'), yard.terrain.parcels
    assert order.state is TaskState.CANCELLED
    assert order.cargo is not None
    if moment == 'driving':
        assert parcels.riding == {'box': order.cargo.robot}
        assert yard.ledger.duty.paused == ('cart',)
    else:
        x, y = map(float, order.cargo.left_at.split(','))
        assert abs(complex(x - parcels.poses['box'].x, y - parcels.poses['box'].y)) < 0.6
        assert not (parcels.riding or yard.ledger.duty.paused)


@pytest.mark.soak
def test_a_loader_gives_up_on_a_vehicle_that_does_not_come() -> None:
    yard = HandOverYard('{"patience_s": 30}')
    yard.when(MOMENTS['fetching'], lambda _: yard.inflict(BrokerCut(0.0, 1e3, ('cart',))))
    yard.play()
    assert [one.state for one in yard.parts()] == [TaskState.FAILED] * 3
    assert 'box' in yard.task('order').detail


def test_a_vehicle_gives_up_on_an_unloader_that_does_not_come() -> None:
    yard = HandOverYard('{"patience_s": 60}')
    yard.when(MOMENTS['driving'], lambda x: yard.operators.ask(Interrupt('stop', x.unload.id)))
    yard.play()
    assert yard.task('order').state is TaskState.FAILED
    assert yard.terrain.parcels.riding == {'box': 'cart'}
    assert yard.ledger.duty.paused == ('cart',)


def visit_meeting_place(yard: HandOverYard) -> None:
    """Interrupt the unloader, and have another robot work where the vehicle waits for it."""

    def visit(parts: Parts) -> None:
        yard.operators.ask(Interrupt('stop', parts.unload.id))
        at = yard.agenda.now + 20.0
        yard.submit(at, 'visit', 'inspect', 'n', robot=parts.load.robot, duration_s=3.0)

    yard.when(MOMENTS['driving'], visit)


def test_a_waiting_vehicle_makes_room_and_comes_back_to_its_meeting() -> None:
    yard = HandOverYard()
    visit_meeting_place(yard)

    def go_on() -> None:
        assert yard.task('visit').state is TaskState.DONE
        assert is_at(yard.parts().carry, 3)
        yard.operators.ask(Interrupt('go on', yard.parts().unload.id, False))

    yard.agenda.at(130.0, go_on)
    yard.play()
    yard.assert_delivered()
    assert all(yard.operators.answers[one].accepted for one in ('stop', 'go on'))
    assert yard.parts().carry.attempt == 1


@pytest.mark.soak
def test_making_room_does_not_prolong_a_vehicles_patience() -> None:
    yard = HandOverYard('{"patience_s": 100}')
    visit_meeting_place(yard)
    arrivals: list[float] = []
    yard.when(lambda parts: is_at(parts.carry, 3), lambda _: arrivals.append(yard.agenda.now))
    yard.play()
    assert (yard.task('visit').state, yard.task('order').state) == (
        TaskState.DONE,
        TaskState.FAILED,
    )
    assert yard.agenda.now == pytest.approx(arrivals[0] + 100.0, abs=3.0)


def test_a_vehicle_that_is_about_to_make_room_stays_when_its_partner_comes(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    """The vehicle decides to leave on a ledger that does not show its partner yet."""
    yard, decisions = HandOverYard(), []

    def leave_once(*_: object) -> bool:
        decisions.append(yard.agenda.now)
        monkeypatch.undo()
        return True

    def outdate(_: Parts) -> None:
        monkeypatch.setattr(guest, 'may_leave_meeting', lambda *_: True)
        monkeypatch.setattr(courtesy.Courtesy, 'must_leave', leave_once)

    yard.when(MOMENTS['loading'], outdate)
    yard.play()
    yard.assert_delivered()
    assert len(decisions) == 1
    assert [one.attempt for one in yard.parts()] == [1, 1, 1]


@pytest.mark.parametrize('homes', only(('nw', 'ne'), [('nw',), ('nw', 'ne')]))
@pytest.mark.parametrize('second', [('se', 'n', 's', 'sw'), ('se', 'ne', 'nw', 'sw')])
def test_two_orders_do_not_wait_for_each_other(
    homes: tuple[str, ...], second: tuple[str, ...]
) -> None:
    vehicles = {f'cart_{home}': {'home': home} for home in homes}
    yard = HandOverYard(vehicles=vehicles, robots=2, seconds=500.0)
    yard.submit(5.0, 'second', 'hand_over', *second)
    yard.play()
    yard.assert_delivered()
    yard.assert_delivered('second', 'crate', 'sw')


def test_what_cannot_be_a_hand_over_is_refused_by_its_field() -> None:
    yard = HandOverYard(seconds=9.0)
    wrong: dict[str, tuple[tuple[str, ...], dict[str, Any]]] = {
        'stops:': (STOPS[:3], {}),
        'stops[1]:': (('sw', 'nowhere', 'n', 'ne'), {}),
        'stops[2]:': (('sw', 's', 's', 'ne'), {}),
        'robot:': (STOPS, {'robot': 'robot_1'}),
        'parameters:': (STOPS, {'parameters': '{"patience_s": -1}'}),
        'parameters.vehicle:': (STOPS, {'parameters': '{"vehicle": "robot_1"}'}),
        'capabilities:': (STOPS, {'capabilities': ('vehicle',)}),
        'quantities:': (STOPS, {'quantities': {'payload_kg': 1e3}}),
    }
    for field, (places, fields) in wrong.items():
        yard.submit(5.0, field, 'hand_over', *places, **fields)
    yard.submit(5.0, 'steps:', 'mission', steps=(Step(kind='meet'),))
    change = TaskSpec(kind='', retries=9)
    yard.ask(7.0, Patch('steps: changed', 'task_0002', change, ('retries',)))
    yard.run()
    for name in (*wrong, 'steps:', 'steps: changed'):
        answer = yard.operators.answers[name]
        assert (answer.accepted, answer.reason.split()[0]) == (False, name.split()[0])
    assert len(yard.ledger.tasks) == 3


def test_a_vehicle_that_no_arm_can_reach_over_is_refused() -> None:
    yard = HandOverYard(seconds=7.0, vehicles={'cart': {'home': 'nw', 'radius_m': 1.0}})
    yard.run()
    assert yard.operators.answers['order'].reason.startswith('stops[1]:')


def test_a_humanoid_meets_its_vehicle_on_the_side_away_from_a_keep_out_area() -> None:
    def spot_on(site: World) -> Pose2D:
        yard = HandOverYard(world=site)
        spot = spot_beside(yard.robots['robot_1'].config, yard.ledger, Stop('s'), Stop('sw'))
        assert spot is not None
        return spot

    usual = spot_on(SITE)
    corners = [(usual.x + x, usual.y + y) for x, y in ((-1.3, 0), (-1.1, 0), (-1.2, -0.2))]
    areas = {'spill': Area(kind='keep_out', polygon=corners)}
    assert spot_on(SITE.model_copy(update={'areas': areas})).x > usual.x + 0.5


def late_unloader(monkeypatch: pytest.MonkeyPatch) -> HandOverYard:
    """Keep-out areas put the unloader's spot behind a vehicle that waits at a dead end."""
    monkeypatch.setattr(courtesy, 'YIELD_S', 1e9)  # The vehicle makes no room.
    site = SITE.model_dump(exclude_defaults=True) | {'bounds': (-4, -6, 16.4, 10)}
    site['places'] |= {'ramp': {'x': 14.4, 'y': 0}}
    site['lanes'] = [*site['lanes'], ('se', 'ramp')]
    site['areas'] = {
        name: {'kind': 'keep_out', 'polygon': [(12.9, y), (13.2, y), (13.2, 2 * y), (12.9, 2 * y)]}
        for name, y in (('north', 1.6), ('south', -1.6))
    }
    shelf = {'name': 'shelf', 'center': (14.4, 2.5), 'size': (1.0, 1.0, 1.0)}
    site['boxes'] = [*site.get('boxes', ()), shelf]  # The unloader gives way on the other side.
    yard = HandOverYard(world=World.model_validate(site), stops=('sw', 's', 'ramp', 'sw'))
    yard.when(
        lambda x: MOMENTS['driving'](x) and yard.robots[x.unload.robot].body.pose.x > 13.3,
        lambda x: yard.operators.ask(Interrupt('stop', x.unload.id)),
    )
    yard.when(
        lambda parts: is_at(parts.carry, 3),
        lambda parts: yard.operators.ask(Interrupt('go on', parts.unload.id, False)),
    )
    return yard


def test_an_unloader_that_its_own_vehicle_keeps_out_raises_an_alert(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    yard, named = late_unloader(monkeypatch), set()

    def note(robot: str, effect: object) -> None:
        if isinstance(effect, Warn) and effect.code == 'robot_stuck':
            named.update(one.subject.name for one in effect.causes)

    next(iter(yard.robots.values())).shared.on_published = note
    yard.is_over = lambda: bool(named)
    assert not yard.run().violation
    assert named == {yard.parts().unload.robot}
