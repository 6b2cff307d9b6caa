# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The team of a generated case, for tests that change it and drive it themselves."""

from muster.runtime.configure import coordinator_config, upper_groups
from muster.runtime.files.team_file import Team
from muster.selftest.shifts.cases import POSE_ERROR_M, POSE_LAG_S, shift_of
from muster.selftest.teams.run import REAL_SKILLS
from muster.simulation.given_team import GivenTeam


def given_team(case):
    team, world = Team.model_validate(shift_of(case).team), case.site.world
    return GivenTeam(
        {name: coordinator_config(team, world, name) for name in team.member_names},
        upper_groups(team),
        {one.name: at for one, at in zip(team.robots, case.site.starts, strict=True)},
        {one.name: one.battery for one in team.robots},
        world=world,
        skills=REAL_SKILLS,
        has_neighbours=case.has_neighbours,
        pose_error_m=POSE_ERROR_M,
        pose_lag_s=POSE_LAG_S,
    )
