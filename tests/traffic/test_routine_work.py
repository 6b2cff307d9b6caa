# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots do little work for what has not changed, or for what nobody waits for."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from muster.core.coordinator.base.effects import SwitchSite
from muster.core.floor import geometry
from muster.core.floor.config import TRACK_M
from muster.core.hierarchy.host import Host
from muster.core.transfer.messages import describe_bytes
from muster.core.types import Outcome, Pose2D, Stop, TaskSpec
from muster.execution.authority import Authority
from muster.execution.execution import Limits
from muster.execution.executor import SkillExecutor
from muster.execution.skills import BodyView, Twist2D
from muster.runtime.files.team_file import Team
from muster.runtime.files.world_file import World
from muster.selftest.teams.run import REAL_SKILLS
from muster.sites.versions import prepare_version

from .floors import Site, hall


def calls_of(monkeypatch, kind, name):
    calls, method = [], getattr(kind, name)
    monkeypatch.setattr(kind, name, lambda self, *more: calls.append(self) or method(self, *more))
    return calls


@pytest.mark.parametrize(('removed', 'outcome'), [('p2_0', Outcome.STOPPED), ('p9_9', None)])
def test_the_thread_of_the_body_builds_nothing_for_a_new_site(monkeypatch, removed, outcome):
    fields = hall(12, 12) | {
        'speed_limits': [{'lanes': [['p5_5', 'p5_6']], 'speed': 0.3}],
        'areas': {'wet': {'kind': 'keep_out', 'polygon': [(-2, 8), (-1, 8), (-1, 9)]}},
    }
    old = World.model_validate(fields)
    new = World.model_validate(fields | {'lanes': [x for x in old.lanes if x[0] != removed]})
    robots = [{'name': 'r', 'start': (0, 0, 0)}]
    team = Team.model_validate(
        {'team': 't', 'world': 'w', 'robots': robots, 'skills': {'go_to': {}}}
    )
    authority, limits = Authority(), Limits(1.0, 1.0)
    authority.renew(0.0, 5.0)
    executor = SkillExecutor(old, REAL_SKILLS, authority, old.one_at_a_time())
    with ThreadPoolExecutor(1) as reader:
        file = describe_bytes('w.yaml', b'new')[0]
        site = reader.submit(prepare_version, team, old, 'r', file, new).result()
    spec = TaskSpec(kind='go_to', stops=(Stop(place='p6_0'),))
    view = BodyView(0.0, Pose2D(0.0, 0.0), Twist2D(), 1.0, False)
    poses = calls_of(monkeypatch, World, 'pose_of')

    executor.begin('t', 1, spec, limits)
    assert executor.step(view, 0.0).step.path
    authority.switch_site(SwitchSite(site, {}))
    assert executor.step(view, 0.1).step.outcome is outcome
    executor.begin('t', 2, spec, limits)
    assert executor.step(view, 0.2).step.path
    assert executor.world is new
    assert len(poses) < 10


def convoy(folder, gap_m, squads):
    """Two robots walk through a corridor for one, r0 ahead of r1."""
    walls = [{'start': [-2, y], 'end': [34, y]} for y in (-0.7, 0.7)]
    starts = [(gap_m, 0), (0, 0), (39, 2)]
    site = Site(
        folder, hall(21, 1) | {'walls': walls}, starts, squads=squads, has_neighbours=False
    )
    site.submit('p20_0', robot='r0')
    site.submit('p18_0', robot='r1')
    site.until(lambda: site.pose('r1').x > 3.0, 30)
    return site


def reports_of(robot):
    return next(one.sent for one in robot.host.talk_views() if one.kind == 'floor.report')


@pytest.mark.parametrize('squads', [1, 2])
@pytest.mark.parametrize(('gap_m', 'reports'), [(10.0, range(20, 45)), (1.2, range(60, 90))])
def test_robots_report_often_only_in_a_close_convoy(tmp_path, squads, gap_m, reports):
    site = convoy(tmp_path, gap_m, squads)
    run = site.run
    walkers = [run.robots[name] for name in ('r0', 'r1') if name != run.leader]
    before, start = [reports_of(one) for one in walkers], site.pose('r1').x
    for _ in range(200):
        run.agenda.run(run.agenda.now + 0.1)
        for guard in (one.body.executor.guard for one in walkers):
            reported = guard.request.held
            assert guard.is_led and reported.room_m == TRACK_M
            assert all(geometry.is_within(at, reported.line, 0.015) for at in guard.held.line)
    for one, count in zip(walkers, before, strict=True):
        assert reports_of(one) - count in reports
    assert site.pose('r1').x - start > 0.95 * 20 * run.robots['r1'].body.top_speed


def test_an_idle_follower_needs_no_tick_to_answer_a_heartbeat(tmp_path, monkeypatch):
    run = Site(tmp_path, hall(3, 1), [(0, 2), (2, 2), (4, 2)]).run
    leader, ticks = run.leader, calls_of(monkeypatch, Host, 'tick')
    follower = next(one for one in run.robots.values() if one.name != leader)
    sent, heartbeats = follower.sent, 30 / follower.config.raft.heartbeat_s
    run.agenda.run(run.agenda.now + 30)
    assert ticks.count(follower.host) < 0.6 * heartbeats
    assert heartbeats < follower.sent - sent < 1.2 * heartbeats
    assert run.leader == leader
