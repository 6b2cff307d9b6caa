# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Why a squad can decide or cannot, and what keeps its robots from their best.

What is said of a squad comes from its own robots; so it can also be explained while nobody leads.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping

import msgspec
from rich import box
from rich.console import RenderableType
from rich.table import Table
from rich.text import Text

from muster.core.coordinator.base.views import RobotSummary, RobotView
from muster.core.types import GroupId, RobotId
from muster.dashboard.condition import condition
from muster.dashboard.squads_table import Member, SquadRow


class MemberCondition(msgspec.Struct, frozen=True, kw_only=True):
    """One robot of the squad."""

    robot: RobotId
    is_voter: bool
    condition: str
    """One of those that the dashboard has: well, limited, holding, unfit or lost."""
    reason: str


class SquadExplanation(msgspec.Struct, frozen=True, kw_only=True):
    """What there is to say of one squad."""

    squad: GroupId
    leader: RobotId
    """Empty when none of its robots leads."""
    can_decide: bool
    """Most of its voters are heard."""
    summary: str
    robots: tuple[MemberCondition, ...]


def explain_squad(
    row: SquadRow,
    summaries: Iterable[RobotSummary],
    robots: Mapping[RobotId, RobotView],
) -> SquadExplanation:
    """Explain a squad by what its robots and the leaders have told."""
    told = {one.robot: one for one in summaries}
    voters = [one for one in row.members if one.is_voter]
    heard = [one for one in voters if one.is_alive]
    enough = len(voters) // 2 + 1
    can_decide = len(heard) >= enough
    words = [f'{row.leader} leads {row.squad}.' if row.leader else f'{row.squad} has no leader.']
    words.append(_of_votes(voters, len(heard), enough))
    words += [
        f'{one.robot} was adopted when {one.came_from} had lost its majority.'
        for one in row.members
        if one.came_from
    ]
    mine = [told[one.robot] for one in row.members if one.robot in told]
    busy, queued = sum(bool(one.task_id) for one in mine), sum(one.queued for one in mine)
    count = len(row.members)
    words.append(f'{busy} of {count} robots are at work; {queued} tasks wait there.')
    return SquadExplanation(
        squad=row.squad,
        leader=row.leader,
        can_decide=can_decide,
        summary=' '.join(words),
        robots=tuple(_condition(one, told, robots) for one in row.members),
    )


def squad_parts(explained: SquadExplanation) -> tuple[RenderableType, ...]:
    """For people."""
    table = Table(box=box.SIMPLE_HEAD, pad_edge=False, expand=False)
    for heading in ('robot', 'voter', 'condition', 'reason'):
        table.add_column(heading)
    for one in explained.robots:
        style = '' if one.condition == 'well' else 'yellow'
        votes = 'yes' if one.is_voter else 'no'
        table.add_row(one.robot, votes, Text(one.condition, style=style), one.reason)
    return Text(explained.summary), table


def _of_votes(voters: list[Member], heard: int, enough: int) -> str:
    if not voters:
        return 'None of its robots is reachable.'
    count = f'{heard} of its {len(voters)} voters are reachable, and it needs {enough}'
    if heard >= enough:
        spare = heard - enough
        return f'It has a majority: {count}. It could lose {spare or "none"} more of them.'
    silent = ', '.join(one.robot for one in voters if not one.is_alive)
    return (
        f'It has no majority: {count}. Its robots do no exclusive work until enough of '
        f'{silent} are back, or until other squads adopt them.'
    )


def _condition(
    member: Member, told: Mapping[RobotId, RobotSummary], robots: Mapping[RobotId, RobotView]
) -> MemberCondition:
    name, reason = condition(told.get(member.robot), robots.get(member.robot))
    if not member.is_alive and name != 'lost':
        name, reason = 'lost', 'nobody hears it'
    return MemberCondition(
        robot=member.robot, is_voter=member.is_voter, condition=name, reason=reason
    )
