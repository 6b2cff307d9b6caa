# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A user's own pick and drop, which are slow and always report success, get the same checks."""

import json

import pytest
from tests.loads.plant import carried_past, done, ended, move, places, plant, write_team

from muster.core.types import ConfigurationError, Outcome, TaskSpec, TaskState
from muster.execution.skills import SkillStep
from muster.runtime.files.team_file import read_team
from muster.simulation.bodies.hands import Hands
from muster.simulation.bodies.sensors import Sensors
from muster.sites.checking import check_file
from muster.skills.go_to import GoTo
from muster.skills.handling.own_hands import with_load_checks


class Arms:
    """Stands for two action servers on r0, which has no `grip` service."""

    def __init__(self):
        self.team, self.calls, self.catches = None, [], []

    def start(self, folder, loads, manages_loads=True, **more):
        own = dict.fromkeys(('pick', 'drop'), lambda spec, world: Action(self, spec, world))
        self.team = plant(folder, loads, skills=with_load_checks(own, manages_loads), **more)
        return self.team

    def work(self, kind, name):
        self.calls.append((kind, name))
        parcels = self.team.simulation.terrain.parcels
        if kind == 'drop':
            parcels.release('r0')
        elif (name := self.catches.pop(0) if self.catches else name) is not None:
            parcels.aim('r0', name)
            parcels.take('r0', self.team.pose('r0'))


class Action:
    def __init__(self, arms, spec, world):
        self.arms, self.spec, self.since = arms, spec, None
        self.walk = GoTo(
            TaskSpec(kind='go_to', stops=spec.stops, first_step=spec.first_step), world
        )

    def step(self, body):
        if self.since is None:
            if (step := self.walk.step(body)).outcome is not Outcome.SUCCEEDED:
                return step
            self.since = body.now_s
        if body.now_s < self.since + 20:
            return SkillStep(activity='moving the arm')
        self.arms.work(self.spec.kind, json.loads(self.spec.parameters or '{}').get('parcel', ''))
        return SkillStep(outcome=Outcome.SUCCEEDED, progress=1.0)


@pytest.fixture
def arms(monkeypatch):
    monkeypatch.setattr(Hands, 'command', lambda *_: None)
    return Arms()


def test_an_empty_grasp_is_repeated_and_a_wrong_load_is_put_back(arms, tmp_path):
    arms.catches = [None, 'b']
    with arms.start(tmp_path, dict.fromkeys('ab', 'conveyor'), starts=['s1']) as team:
        assert done(team, move(team, 'conveyor', 'press', 'a')).attempt == 1
        assert places(team) == {'a': 'press', 'b': 'conveyor'}
        assert arms.calls == [*[('pick', 'a')] * 2, ('drop', 'b'), ('pick', 'a'), ('drop', 'a')]


@pytest.mark.parametrize('caught', [None, 'b'])
def test_without_managed_loads_a_false_success_only_fails_the_step(caught, arms, tmp_path):
    arms.catches = [caught]
    with arms.start(tmp_path, dict.fromkeys('ab', 'conveyor'), manages_loads=False) as team:
        assert (
            ended(team, move(team, 'conveyor', 'press', 'a', retries=0)).state is TaskState.FAILED
        )
        assert arms.calls == [('pick', 'a')]


@pytest.mark.parametrize(
    ('is_mission', 'recognises'), [(True, True), (False, True), (True, False)]
)
@pytest.mark.sweep
def test_an_interrupted_load_is_set_down_and_fetched_again(is_mission, recognises, arms, tmp_path):
    with arms.start(
        tmp_path, {'a': 'conveyor'}, handling={'recognises_loads': recognises}
    ) as team:
        stops = ['conveyor', 'rack']
        task = move(team, *stops) if is_mission else team.client.submit('carry_parcel', stops)
        carried_past(team, 'a', 5)
        team.client.interrupt(task.id)
        team.run_until(lambda: not team.locate_load('a').carrier)
        team.add_load('next', 'conveyor')
        done(team, team.client.submit('go_to', ['s0']))
        team.client.perform('resume_task', task_id=task.id)
        assert ('assumed' in done(team, task).detail) != recognises
        assert places(team) == {'a': 'rack', 'next': 'conveyor'}
        assert [kind for kind, _ in arms.calls] == ['pick', 'drop'] * 2


def test_without_a_sensor_in_the_hands_a_load_that_stays_behind_is_fetched(
    arms, tmp_path, monkeypatch
):
    monkeypatch.setattr(Sensors, 'senses_holding', False)
    arms.catches = [None]
    with arms.start(tmp_path, {'a': 'conveyor'}) as team:
        done(team, move(team, 'conveyor', 'press'))
        assert places(team) == {'a': 'press'} and not arms.catches


def test_a_load_that_slips_is_not_reported_as_delivered(arms, tmp_path):
    with arms.start(tmp_path, {'a': 'conveyor'}) as team:
        task = move(team, 'conveyor', 'rack')
        carried_past(team, 'a', 5)
        team.move_load('a', (5, 0))
        done(team, task)
        assert places(team) == {'a': 'rack'}


def test_mapped_actions_move_the_loads_of_a_rehearsal_and_come_in_pairs(tmp_path):
    ros = {'ros': {'service': 'arm', 'type': 'std_srvs/Trigger', 'manages_loads': True}}
    with plant(tmp_path, {'a': 'conveyor'}, kinds={'pick': ros, 'drop': ros}) as team:
        done(team, move(team, 'conveyor', 'cart'))
        assert places(team) == {'a': 'cart'}
    assert any('is_holding' in note for note in check_file(tmp_path / 'team.yaml').notes)
    with pytest.raises(ConfigurationError, match='manages_loads'):
        read_team(write_team(tmp_path, kinds={'pick': ros}))


def test_a_load_that_a_cancelled_action_has_caught_is_recorded_and_put_down(arms, tmp_path):
    with arms.start(tmp_path, {'a': 'conveyor'}) as team:
        order = move(team, 'conveyor', 'press')
        team.run(18)
        order.cancel()
        team.run(1)
        assert not arms.calls
        arms.work('pick', 'a')
        assert team.locate_load('a').carrier
        team.run_until(lambda: not team.locate_load('a').carrier, 90)
        assert places(team) == {'a': 'conveyor'}
        assert [one.name for one in team.client.loads()] == ['a']
