# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Roll-outs among real coordinators: stages, operators' requests, failovers and faults."""

import msgspec
import pytest
from tests.core.coordinator.team import team_at_work, with_task

from muster.core.coordinator.base.events import ModelsSensed
from muster.core.model_versions import LADDER_FILE, Gates, ModelFile, Phase, RolloutPlan, Stage
from muster.core.services.rollout.types.plans import version_of
from muster.core.types import Outcome, StartRollout, SteerRollout
from muster.extensions.rollout.rules.agent import LadderStatus
from muster.selftest.teams.run import TeamRun

HASH = 'a' * 64
FILE = ModelFile(LADDER_FILE, 10, HASH, HASH)
PLAN = RolloutPlan(ladder='walk', version=version_of([FILE]))


def rollout(team):
    return team[team.leader].machine.ledger.rollouts.by_ladder['walk']


def obey(team, seconds, phase=Phase.PASSED):
    """Every robot that runs does as it is ordered."""
    for _ in range(int(2 * seconds)):
        for name, robot in team.robots.items():
            service = robot.coordinator and robot.machine.services.by_name['rollout']
            for order in service.orders if service else ():
                runs = order.candidate if order.mode == 'act' else order.stable
                status = LadderStatus(
                    ladder='walk',
                    version=runs.id if runs else '',
                    run=order.run,
                    step=order.step,
                    phase=Phase.READY if order.mode == 'load' else phase,
                )
                team.step(name, ModelsSensed((status,)))
        team.run(0.5)


def obey_until(team, stage):
    for _ in range(100):
        if team.leader and rollout(team).stage is stage:
            return
        obey(team, 0.5)
    pytest.fail(f'{stage} was not reached')


@pytest.fixture
def team():
    team = team_at_work()
    team.ask(StartRollout('start', PLAN))
    team.run(1.0)
    assert team.reply('start').accepted
    return team


def test_a_pause_outlasts_a_power_cut_and_promote_takes_one_step(team):
    obey_until(team, Stage.CANARY)
    team.ask(SteerRollout('pause', 'walk', 'pause'))
    team.run(1.0)
    for name in team.robots:
        team.kill(name)
    for name in team.robots:
        team.boot(name)
    obey(team, 15.0)
    assert (rollout(team).stage, rollout(team).acting) == (Stage.CANARY, ('r1',))
    team.ask(SteerRollout('promote', 'walk', 'promote'))
    obey(team, 15.0, Phase.TRYING)
    assert rollout(team).stage is Stage.WAVE
    obey_until(team, Stage.ALL)


def test_a_canary_that_falls_silent_ends_it(team):
    obey_until(team, Stage.CANARY)
    team.kill('r1')
    obey(team, 40.0)
    assert rollout(team).stage is Stage.ROLLED_BACK
    assert 'r1' in rollout(team).reason


def test_failed_tasks_on_the_new_version_end_it(team):
    obey_until(team, Stage.WAVE)
    obey(team, 1.0, Phase.TRYING)
    for number in range(4):  # one of three robots then has two
        task_id, robot = with_task(team, f'q{number}', retries=0)
        team.end(robot, task_id, 1, Outcome.TASK_FAILED)
        obey(team, 0.5, Phase.TRYING)
    assert rollout(team).stage is Stage.ROLLED_BACK
    assert 'failed tasks' in rollout(team).reason


def test_a_ladder_that_nobody_runs_is_given_up(team):
    team.run(35.0)
    assert 'no robot runs' in rollout(team).reason


def _with(*files, **fields):
    return msgspec.structs.replace(
        PLAN, **{'ladder': 'other', 'version': version_of([FILE, *files]), **fields}
    )


@pytest.mark.parametrize(
    ('plan', 'word'),
    [
        (PLAN, 'still'),
        (_with(ModelFile('rule.py', 1, HASH, HASH)), 'data only'),
        (_with(ModelFile('net.PKL', 1, HASH, HASH)), 'data only'),
        (_with(ModelFile('../net.onnx', 1, HASH, HASH)), 'rename'),
        (_with(ModelFile('net.onnx', 3 * 1024**3, HASH, HASH)), 'MB'),
        (_with(ModelFile('net.onnx', 1, '../..', HASH)), 'hashes'),
        (_with(version=msgspec.structs.replace(PLAN.version, id='..')), 'id'),
        (_with(gates=Gates(max_slowdown=float('nan'))), 'max_slowdown'),
        (_with(canary='nobody'), 'nobody'),
        (_with(ladder='../x'), 'ladder'),
    ],
)
def test_plans_are_refused(team, plan, word):
    team.ask(StartRollout('other', plan))
    team.run(1.0)
    assert not team.reply('other').accepted
    assert word in team.reply('other').reason


@pytest.mark.sweep
@pytest.mark.slow
@pytest.mark.parametrize('squads', [1, 2, 3])
def test_the_invariants_hold_under_the_nemesis(squads, breadth):
    ended = 0
    for seed in range(breadth(2, soak=100)):
        result = TeamRun(seed, max(5, 3 * squads), 60.0, squads=squads, has_rollouts=True).run()
        assert not result.violation, (seed, result.violation)
        ended += sum(count for what, count in result.bites.items() if 'roll-outs' in what)
    assert ended
