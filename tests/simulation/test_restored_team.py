# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Teams of one squad or several start from restored logs, in virtual time."""

import pytest
from tests.core.ledger.stage import Stage

from muster.core.hierarchy.restored_ledger import restored_ledger
from muster.core.hierarchy.restored_logs import restored_logs
from muster.core.types import Interrupt, Stop, TaskState
from muster.selftest.teams.run import TeamRun
from muster.simulation.referees.referee import Referee

GENERATION = 1_800_000_000_000


@pytest.fixture
def restored(monkeypatch):
    for check in ('writes', 'observe'):  # the referee has not seen the history before the backup
        monkeypatch.setattr(Referee, check, lambda *given: None)

    def start(robots, squads, empty=()):
        run = TeamRun(0, robots, 60.0, (), squads, has_operators=False, has_zones=False)
        config, stage = run.robots['robot_1'].config, Stage()
        stage.submit(stops=(Stop(place=next(iter(config.roadmap.places))),))
        assert stage.award(1, 'a')
        ledger = restored_ledger(stage.ledger, (), 0.0)
        for name, logs in restored_logs(ledger, config.founders, run.groups, GENERATION).items():
            for group, records in logs.items() if name not in empty else ():
                run.robots[name].disks[group].records += records
        run.begin()
        for robot in map(run.robots.get, empty):
            robot.boot()
            for replica in robot.host.replicas.values():
                replica.missed_restore('robot_1', GENERATION, robot.now().steady)
        run.agenda.run(10.0)
        return run

    return start


@pytest.mark.parametrize(('robots', 'squads'), [(3, 1), (6, 2)])
def test_an_open_task_begins_only_when_it_is_resumed(restored, robots, squads):
    run = restored(robots, squads, empty=['robot_2'])
    (leader,) = (one.host for one in run.robots.values() if one.host.leads_team)
    ledger = leader.top_replica().ledger
    assert ledger.tasks['task_0001'].state is TaskState.PENDING
    run.operators.ask(Interrupt('go', 'task_0001', False))
    run.agenda.run(15.0)
    assert ledger.tasks['task_0001'].state in (TaskState.EXECUTING, TaskState.DONE)
    assert all(one.coordinator.has_lease(one.now().steady) for one in run.robots.values())


def test_a_majority_of_empty_disks_makes_no_team_of_its_own(restored):
    run = restored(3, 1, empty=['robot_2', 'robot_3'])
    for name in ('robot_2', 'robot_3'):
        assert run.robots[name].coordinator.replica.is_catching_up
    assert not any(one.host.leads_team for one in run.robots.values())
