# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a body does when its lease lapses, and the bounds on its walk back into coverage."""

import pytest
from msgspec.structs import replace
from tests.plane import pose

from muster.core.coordinator.base.effects import OfflinePermit
from muster.core.floor.geometry import to_line
from muster.core.types import Outcome, TaskSpec
from muster.execution.authority import Authority
from muster.execution.execution import Execution
from muster.execution.skills import BackgroundSkill, SkillStep

from .body import LIMITS, STANDS, attempt, permit, view, walk
from .rig import Rig


def suspending():
    authority = Authority()
    authority.suspends = True
    return authority


def test_a_suspended_attempt_commands_nothing_and_keeps_its_grip():
    one = attempt(walk(5), authority=suspending())
    step = one.step(view(is_holding=True), 1.5)
    assert (step.command, step.grip, step.outcome) == (STANDS, None, None)
    assert one.step(view(is_holding=True), 2.5).outcome is Outcome.STOPPED  # No coordinator.


class Press(BackgroundSkill):
    running = 'press'

    def step(self, body):
        return SkillStep()

    def cancel(self):
        self.running = ''


class SuspendingPress(Press):
    def suspend(self):
        self.cancel()
        return True


class BrokenPress(Press):
    def suspend(self):
        raise OSError


@pytest.mark.parametrize(
    ('skill', 'outcome'),
    [(Press, Outcome.STOPPED), (SuspendingPress, None), (BrokenPress, Outcome.STOPPED)],
)
def test_background_work_never_outlasts_the_lease(skill, outcome):
    authority = suspending()
    authority.renew(0.0, 1.0)
    one = Execution('task', 1, TaskSpec(kind='press'), skill(), authority, LIMITS)
    assert one.step(view(), 1.5).outcome is outcome
    assert one.interrupted_calls == (outcome is None)


def cut_off(seconds=30.0, **senses):
    """A body that was last answered at the origin, and has just stopped."""
    offline = OfflinePermit(100.0, 100.0 + seconds, 4.0, 0.3)
    rig = Rig(walk(8), replace(permit([0, 4], until=102.5), offline=offline))
    rig.authority.suspends, rig.senses = True, senses
    rig.run(4)
    assert 1.0 < rig.at.real < 1.4
    return rig


@pytest.mark.parametrize('senses_others', [False, True])
def test_a_body_walks_back_on_the_floor_that_it_has_reported(senses_others):
    rig = cut_off(senses_others=senses_others)
    (trail,) = rig.request.kept
    for _ in range(80):
        before, steps = rig.at, len(rig.skill.views)
        rig.run()
        assert to_line(rig.at, trail.line) < trail.room_m
        assert abs(rig.at - before) < 0.31 / 8
        assert rig.at == before or len(rig.skill.views) == steps
    assert abs(rig.at) < 0.2


def test_a_retreat_ends_with_its_time():
    rig = cut_off(seconds=6.0)
    rig.run(15)
    assert 0.7 < rig.at.real < 1.1


@pytest.mark.parametrize(
    'senses',
    [
        {'neighbours': (pose(0.4),)},
        {'silent_input': 'neighbours'},
        {'fault': 'no scan'},
        {'sensed_age_s': 0.6},
        {'is_fallen': True},
        {},
    ],
    ids=['person', 'silent detector', 'fault', 'old pose', 'fallen', 'emergency stop'],
)
def test_what_stops_a_walk_stops_a_retreat(senses):
    rig = cut_off()
    rig.run(1.5)
    before, rig.senses, rig.executor.keeps_place = rig.at, senses, bool(senses)
    assert rig.output.step.command != STANDS
    rig.run(3)
    assert rig.at == before
