# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots on a network that cannot carry what they usually say."""

from __future__ import annotations

from functools import partial

import pytest

from muster.core.raft.timing import WIFI
from muster.core.types import Stop, Submit, TaskSpec
from muster.selftest.teams.run import TeamRun
from muster.simulation.faults import ThinNetwork
from muster.simulation.result import RunResult

BEGINS_S, LASTS_S = 5.0, 20.0


def on_a_thin_network(seed: int, bytes_per_s: float) -> RunResult:
    fault = ThinNetwork(BEGINS_S, LASTS_S, bytes_per_s)
    run = TeamRun(seed, 5, 30.0, (fault,), timing=WIFI, has_zones=False)
    # The drawn work alone may all fall to one robot that has to charge.
    for place in ('place_01', 'place_11', 'place_21'):
        submit = Submit(place, TaskSpec(kind='go_to', stops=(Stop(place=place),)))
        run.agenda.at(BEGINS_S + 1.0, partial(run.operators.ask, submit))
    return run.run()


def happened(result: RunResult, kind: str) -> int:
    """How often, while the network was thin."""
    return sum(
        f' {kind} ' in line and BEGINS_S < float(line.split()[0]) < BEGINS_S + LASTS_S
        for line in result.trace
    )


@pytest.mark.slow
def test_a_team_works_on_and_keeps_its_leader(breadth) -> None:
    seeds, done = range(breadth(4, soak=128)), 0
    for seed in seeds:
        result = on_a_thin_network(seed, 18_000.0)
        assert not result.violation, seed
        assert result.bites['messages queued'] > 500, seed
        assert not happened(result, 'leader_lost'), seed
        assert happened(result, 'task_done') > 0, seed
        done += happened(result, 'task_done')
    assert done > 4 * len(seeds)


def idle(robots: int, squads: int, bytes_per_s: float) -> TeamRun:
    """A team with nothing to do, whose network has been thin for two seconds."""
    run = TeamRun(1, robots, 11.0, (), squads, WIFI, has_operators=False, has_zones=False)
    for robot in run.robots.values():
        run.agenda.at(0.0, robot.boot)
        run.agenda.at(0.1, robot.body.sense)
    run.agenda.at(3.0, lambda: run.inflict(ThinNetwork(3.0, 12.0, bytes_per_s)))
    run.agenda.run(5.0)
    return run


def test_a_leader_talks_less_too() -> None:
    """Its own reports reach it at once, whatever the network carries."""
    team = idle(5, 1, 12_000.0)
    team.agenda.run(11.0)
    leaders = [robot.host for robot in team.robots.values() if robot.host.leads_team]
    assert [leader.slowdown > 2 for leader in leaders] == [True]


def said_above_squads(team: TeamRun) -> int:
    talk = (view for robot in team.robots.values() for view in robot.host.talk_views())
    return sum(view.sent for view in talk if view.kind.startswith('simulated/'))


def test_groups_above_squads_talk_less_too() -> None:
    said = []
    for bytes_per_s in (1e9, 18_000.0):
        team = idle(6, 2, bytes_per_s)
        before = said_above_squads(team)
        team.agenda.run(11.0)
        said.append(said_above_squads(team) - before)
    usual, thin = said
    assert thin < 0.8 * usual
