# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Every row of the table of limits only reduces a command, and says why."""

import cmath
import math
import random
from types import SimpleNamespace

import numpy as np
import pytest
from msgspec.structs import replace
from tests.plane import pose
from tests.small_sites import TOWER, ZONED, area, street

from muster.core.coordinator.base.effects import ClearZone, OfflinePermit, Reroute, RuleHands
from muster.core.floor.config import LAPSE_S
from muster.core.floor.people import PeopleConfig
from muster.core.health.handicaps import Handicap
from muster.core.load_kinds import LoadKind
from muster.core.site.local_rules import InForce
from muster.core.site.rules import RouteConditions
from muster.core.types import Outcome, TaskSpec
from muster.core.waits import Wait, WaitKind
from muster.execution import limits, values
from muster.execution.free_floor import ShownFloor
from muster.execution.seen_floor import Ahead, SeenFloor
from muster.execution.skills import Ranges, SensedPeople, SkillStep, Twist2D

from .body import STANDS, WALKS, permit, view, walk
from .rig import LIMITS, Rig
from .test_executor import DOORED
from .test_without_radio import cut_off

SLOW_LANE = street(speed_limits=[{'speed': 0.2, 'lanes': [('a', 'b')]}])
SLOW_AREA = street(areas={'wet': area(-1 - 1j, 2 + 1j, 0.2), 'shut': area(3 - 1j, 4 + 1j)})
PAUSED = ClearZone('', 1, Wait(WaitKind.PAUSE))


def sensing(rig, **senses):
    rig.senses = senses
    return rig


def among_people(*people, separation_m=1.0):
    rig = Rig(walk(9), options={'people': PeopleConfig(separation_m=separation_m, sight_m=4.0)})
    return sensing(rig, people=SensedPeople(tuple(map(pose, people))))


def in_areas():
    rig = Rig(walk(9), world=SLOW_AREA)
    rig.authority.reroute(Reroute(RouteConditions(rules=InForce(frozenset({'wet', 'shut'})))))
    return rig


def handicapped(handicap=Handicap(0.5, reason='hot knee'), wish=walk(9)):
    rig = Rig(wish)
    rig.executor.handicap = handicap
    return rig


def without_radio():
    return Rig(
        walk(8), replace(permit([0, 4]), offline=OfflinePermit(100.0 - LAPSE_S, 130.0, 4.0, 0.3))
    )


def retreating():
    rig = cut_off()
    assert rig.run(1.5).command != STANDS
    return rig


def leaving_a_lift():
    """The executor itself steers this body, whatever its skill does."""
    rig = Rig(SkillStep(), at=10 + 3j, world=TOWER)
    rig.authority.suspends, rig.senses = True, {'level': 'low'}
    rig.authority.clear(ClearZone('lift', 1))
    rig.executor.building.lift_open_at['lift'] = 'low'
    rig.executor.building.out_of_service = frozenset({'lift'})
    assert rig.run().command != STANDS
    return rig


def stopped():
    rig = Rig(walk(9))
    rig.executor.keeps_place = False
    return rig


def setting_down():
    """Its attempt has given a load up, and it is sent on before the hands have opened."""
    rig = sensing(Rig(SkillStep(outcome=Outcome.STOPPED, grip=False), at=1 + 3j), is_holding=True)
    assert rig.run().grip is False
    rig.skill.wish = walk(9)
    rig.executor.begin('next', 1, TaskSpec(kind='work'), LIMITS)
    return rig


def with_slow_load():
    rig = sensing(Rig(walk(9)), is_holding=True, held=('glass_1',))
    rig.authority.rule_hands(RuleHands(load_kinds={'glass': LoadKind(0.2, ('glass_*',))}))
    return rig


CASES = {
    'stop': stopped,
    'fitness': lambda: sensing(leaving_a_lift(), level='low', is_localising=True),
    'odometry': lambda: sensing(retreating(), sensed_age_s=0.5),
    'seat': lambda: sensing(retreating(), is_sitting=True),
    'detectors': lambda: sensing(leaving_a_lift(), level='low', silent_input='people'),
    'release': setting_down,
    'radio': without_radio,
    'zones': lambda: Rig(walk(), at=10, world=ZONED),
    'doors and lifts': lambda: Rig(walk(9), at=1, world=DOORED),
    'lane speed': lambda: Rig(walk(9), at=1, world=SLOW_LANE),
    'top speed': lambda: Rig(walk(9), options={'max_speed': 0.25}),
    'load speed': with_slow_load,
    'areas': in_areas,
    'floor': lambda: Rig(walk(9), permit()),
    'end': lambda: Rig(walk(9, outcome=Outcome.SUCCEEDED)),
    'people': lambda: among_people(2.5),
    'ranges': lambda: sensing(Rig(walk(9)), ranges=Ranges(np.array([0.7 + 0j]))),
    'handicap': handicapped,
    'free floor': lambda: sensing(
        Rig(walk(9)), ranges=Ranges(np.empty(0, complex), floor=ShownFloor((), False))
    ),
    'seen floor': lambda: sensing(Rig(walk(9)), seen_floor=SeenFloor((), (), Ahead.SHOWN, 1)),
}


def names_of(output):
    assert all(one.text for one in output.causes)
    return [one.limit for one in output.causes]


@pytest.mark.parametrize('row', CASES)
def test_a_slowed_body_knows_the_row_that_slows_it(row):
    rig = CASES[row]()
    command = rig.run().command
    assert names_of(rig.output) == [row]
    assert math.hypot(command.vx, command.vy) < WALKS.vx


def test_every_row_has_a_case():
    own_tests = {'coordinator', 'suspension', 'pause', 'hands'}
    assert sorted(row.name for row in limits.LIMITS) == sorted({*CASES, *own_tests})


def test_a_retreat_stops_when_its_coordinator_is_silent():
    rig = retreating()
    output = rig.executor.step(view(rig.at, rig.yaw), rig.now + 1.1)
    assert (output.step.command, names_of(output)) == (STANDS, ['coordinator'])


def test_a_suspended_body_is_not_led_out_of_a_lift():
    rig = leaving_a_lift()
    output = rig.executor.step(view(rig.at, rig.yaw, 'low'), rig.now + 1.1)
    assert (output.step.command, names_of(output)) == (STANDS, ['suspension'])


def test_a_pause_stops_the_retreat_from_a_marked_area():
    offline = OfflinePermit(100.0, 112.0, 4.0, 0.3, is_crossing=True)
    rig = Rig(walk(8), replace(permit([0, 4], until=102.5), offline=offline))
    rig.authority.suspends = True
    while not rig.executor.whereabouts.is_retreating:
        assert rig.now < 112.0
        rig.run()
    rig.authority.clear(PAUSED)
    assert (rig.run().command, names_of(rig.output)) == (STANDS, ['pause'])


def test_a_free_walk_has_no_cause():
    rig = Rig(walk(9))
    assert (rig.run().command, rig.output.causes) == (WALKS, ())


def test_causes_are_listed_in_the_order_of_the_table():
    rig = Rig(walk(9), at=1, world=SLOW_LANE, options={'max_speed': 0.1})
    rig.executor.handicap = Handicap(0.5, reason='hot knee')
    assert rig.run().command == Twist2D(0.05)
    assert names_of(rig.output) == ['lane speed', 'top speed', 'handicap']
    assert rig.output.causes[-1].text == 'hot knee'


def test_the_causes_of_the_row_for_people_differ():
    rigs = among_people(2.5), among_people(), sensing(among_people())
    for rig in rigs:
        rig.skill.wish = walk(9, command=Twist2D(2.0))
        rig.run()
    texts = [rig.output.causes[0].text for rig in rigs]
    assert ['near' in texts[0], 'sight' in texts[1], 'no source' in texts[2]] == [True] * 3


def test_a_handicap_slows_a_turn_too():
    rig = handicapped(wish=SkillStep(Twist2D(0.4, -0.2, 0.6)))
    assert rig.run().command == Twist2D(0.2, -0.1, 0.3)


@pytest.mark.parametrize('hold', ['pause', 'detector', 'no floor'])
def test_a_body_that_may_not_walk_still_keeps_its_place(hold):
    rig = Rig(walk(9), permit() if hold == 'no floor' else None)
    rig.authority.clear(PAUSED if hold == 'pause' else ClearZone('', 1))
    rig.senses = {'silent_input': 'objects' * (hold == 'detector')}
    rig.run(6)
    rig.at += 0.1
    assert rig.run().command.vx < 0 and rig.output.is_keeping_place


def test_a_pilot_cannot_start_a_body_that_is_to_stand():
    pilot = SimpleNamespace(screen=lambda command: WALKS)
    rig = Rig(walk(9), options={'piloting': SimpleNamespace(pilot=pilot)})
    assert rig.run().command == WALKS
    rig.authority.clear(PAUSED)
    assert rig.run().command == STANDS


@pytest.mark.parametrize(
    'wrong',
    [
        Twist2D(0.6, 0.0, 0.2),
        Twist2D(0.3, 0.01, 0.2),
        Twist2D(-0.1, 0.0, 0.2),
        Twist2D(0.5, 0.0, 0.3),
        Twist2D(0.5, 0.0, -0.1),
        Twist2D(math.nan, 0.0, 0.2),
    ],
)
def test_a_row_that_does_not_reduce_stops_the_body(monkeypatch, wrong):
    row = limits.Limit('faulty', lambda step, _: (values.replace(step, command=wrong), 'a bug'))
    monkeypatch.setattr(limits, 'OF_THE_SENSES', (row,))
    rig = Rig(SkillStep(Twist2D(0.5, 0.0, 0.2)))
    assert (rig.run().command, names_of(rig.output)) == (STANDS, ['faulty'])


@pytest.mark.parametrize('case', CASES)
def test_no_row_raises_a_speed_or_changes_a_direction(monkeypatch, breadth, case):
    """Each row is judged by itself, before the table would stop a body for its fault."""
    rng, reducing = random.Random(case), set()

    def checked(row):
        def apply(step, situation):
            result = row.apply(step, situation)
            a, b = step.command, result[0].command
            before, after = complex(a.vx, a.vy), complex(b.vx, b.vy)
            assert abs(after) <= abs(before) + 1e-12, row.name
            assert not after or abs(cmath.phase(after / before)) < 1e-9, row.name
            assert abs(b.wz) <= abs(a.wz) and b.wz * a.wz >= 0.0, row.name
            reducing.update([row.name] * (a != b))
            return result

        return limits.Limit(row.name, apply, row.exempt)

    for part in ('HALTS', 'OF_THE_SITE', 'OF_THE_SENSES', 'LIMITS'):
        monkeypatch.setattr(limits, part, tuple(map(checked, getattr(limits, part))))
    for _ in range(breadth(5, soak=100)):
        rig = CASES[case]()
        for _ in range(20):
            wish = cmath.rect(rng.choice((0.0, 0.01, 0.5, 3.0)), rng.gauss(0.0, 1.0))
            command = Twist2D(wish.real, wish.imag, rng.choice((0.0, -1.0, 0.4)))
            rig.skill.wish = values.replace(rig.skill.wish, command=command)
            rig.run()
    assert case in reducing
