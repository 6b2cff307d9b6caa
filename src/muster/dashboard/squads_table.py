# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Who belongs to which squad, who leads it, who votes, and who was taken in: rows for programs,
and a table for people.

The leaders tell who belongs to a squad, also of robots that are silent. Who votes there, and where
a robot came from, the robots tell themselves.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping

import msgspec
from rich import box
from rich.table import Table
from rich.text import Text

from muster.core.coordinator.base.views import RobotSummary, SquadView
from muster.core.types import GroupId, RobotId


class Member(msgspec.Struct, frozen=True, kw_only=True):
    """One robot of a squad."""

    robot: RobotId
    is_alive: bool
    is_voter: bool
    came_from: GroupId = ''
    """The squad that it was in first, if that was another one."""
    is_pinned: bool = False
    """An operator has fixed that it belongs there."""


class SquadRow(msgspec.Struct, frozen=True, kw_only=True):
    """One squad."""

    squad: GroupId
    leader: RobotId
    """Empty when none of its robots leads."""
    members: tuple[Member, ...]


def squad_rows(
    told: Iterable[RobotSummary], views: Mapping[RobotId, SquadView]
) -> tuple[SquadRow, ...]:
    """The squads of a team, by name; `told` by their leaders."""
    told = tuple(told)
    alive: dict[RobotId, bool] = {}
    for row in told:
        # A squad may still count on a robot that another one has taken in.
        alive[row.robot] = row.is_alive or alive.get(row.robot, False)
    squads = {row.robot: row.squad for row in told if row.robot}
    squads |= {robot: view.squad for robot, view in views.items()}
    names = sorted({*squads.values(), *(row.squad for row in told)})
    return tuple(
        _row(squad, [one for one, its in squads.items() if its == squad], alive, views)
        for squad in names
    )


def squads_table(rows: Iterable[SquadRow]) -> Table:
    """A row for each squad."""
    table = Table(box=box.SIMPLE_HEAD, pad_edge=False, expand=False)
    for heading in ('squad', 'leader', 'robots', 'voters', 'came from'):
        table.add_column(heading, justify='right' if heading == 'voters' else 'left')
    for row in rows:
        robots = Text(', ').join(
            Text(_words(one), '' if one.is_alive else 'yellow') for one in row.members
        )
        adopted = ', '.join(
            f'{one.robot} of {one.came_from}' for one in row.members if one.came_from
        )
        leader = Text(row.leader) if row.leader else Text('none', style='bold red')
        votes = sum(one.is_voter for one in row.members)
        table.add_row(Text(row.squad, style='bold'), leader, robots, str(votes), Text(adopted))
    return table


def _row(
    squad: GroupId,
    robots: list[RobotId],
    alive: Mapping[RobotId, bool],
    views: Mapping[RobotId, SquadView],
) -> SquadRow:
    told = [views[robot] for robot in robots if robot in views]
    leading = next((view for view in told if view.leader == view.robot), None)
    voters = (leading or told[0]).voters if told else ()
    return SquadRow(
        squad=squad,
        leader=leading.robot if leading else '',
        members=tuple(
            Member(
                robot=robot,
                is_alive=alive.get(robot, robot in views),
                is_voter=robot in voters,
                came_from=views[robot].came_from if robot in views else '',
                is_pinned=robot in views and views[robot].is_pinned,
            )
            for robot in sorted(robots)
        ),
    )


def _words(member: Member) -> str:
    notes = [] if member.is_alive else ['silent']
    notes += ['pinned'] if member.is_pinned else []
    return f'{member.robot} ({", ".join(notes)})' if notes else member.robot
