# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Forecasts and models are on the page only while they are current."""

from muster.client.freshness import CURRENT_S
from muster.core.coordinator.status.expected_ends import ENDS_EXPECTED
from muster.core.services.rollout.types.orders import LadderStatus
from muster.dashboard.web.document import TeamDocument
from muster.extensions.rollout.rules.status import RobotModels
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team

from .invented_team import InventedTeam

_, WORLD = read_team(find_config('warehouse', 'teams'))


def test_a_forecast_and_a_ladder_go_when_the_team_is_no_longer_heard():
    team, document = InventedTeam(WORLD), TeamDocument(lambda name: None)
    task = next(one for one in team.tasks if one.is_held)
    team.say(ENDS_EXPECTED, robot=task.robot, data={'ends': {task.id: 1040.0}})
    team.hear_models(RobotModels(task.robot, (LadderStatus(ladder='walk', rung='full'),), 0, ()))
    shown = document.write(team)
    assert shown['ends'] == {task.id: 1040.0}
    assert [one['robot'] for one in shown['models']['ladders']] == [task.robot]
    team.now += CURRENT_S + 1
    shown = document.write(team)
    assert (shown['ends'], shown['models']['ladders']) == ({}, [])
