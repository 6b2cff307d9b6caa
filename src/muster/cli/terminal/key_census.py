# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Which robots of a running team have the newest key: rows for programs, a table for people."""

from __future__ import annotations

from collections.abc import Mapping

import msgspec
from rich import box
from rich.table import Table

from muster.core.coordinator.base.views import TeamView
from muster.core.trust.keys import TeamKeys
from muster.core.types import RobotId


class Holder(msgspec.Struct, frozen=True, kw_only=True):
    """One robot."""

    robot: RobotId
    keys: tuple[str, ...]
    """Names of those that it has, as it says itself."""
    is_ready: bool
    """It would be heard if all other keys were retired."""
    remark: str


def census(
    keys: TeamKeys, team: TeamView, told: Mapping[RobotId, tuple[str, ...]]
) -> list[Holder]:
    """All robots of the team but those that the keys were taken from.

    Parameters
    ----------
    told : what robots have said of their keys, also those that nobody listens to.
    """
    revoked = {robot for key in keys.keys for robot in key.revoked}
    newest = keys.keys[-1].name
    holders = []
    for one in team.robots:
        has = told.get(one.robot, ())
        if one.robot in revoked and newest not in has:
            continue
        remark = '' if newest in has else f'needs {newest}'
        if not has and not one.is_alive:
            remark = f'is silent: give it {newest} before it starts'
        holders.append(Holder(robot=one.robot, keys=has, is_ready=newest in has, remark=remark))
    return holders


def census_table(holders: list[Holder]) -> Table:
    table = Table('robot', 'keys', '', box=box.SIMPLE_HEAD)
    for one in holders:
        table.add_row(one.robot, ' '.join(one.keys) or 'none', one.remark)
    return table
