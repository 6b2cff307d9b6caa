# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""To which squad robots are to belong, where that is not the one that they are in.

The ledger above the squads says so. The ledger of the squad that a robot is in follows: the robot
takes no more work there, loses its vote, and may go when it has nothing left. It stays a member
until it is known to have arrived, so it can lose its way, or its life, and begin again.
"""

from __future__ import annotations

import msgspec

from muster.core.ledger import orders, requests
from muster.core.ledger.commands import (
    FollowHomes,
    FollowPins,
    FollowSeats,
    LetGo,
    MergeUnit,
    PinMembership,
    SplitUnit,
)
from muster.core.ledger.section import LOST, Scope, Section, fields
from muster.core.ledger.state import Applied, Change, Homes, LedgerState, Parting
from muster.core.types import GroupId

# Above the squads


def merge(state: LedgerState, command: MergeUnit) -> Applied:
    """Have all robots of a squad go to another one."""
    unit, into, homes = command.unit, command.into, state.homes
    is_possible = state.is_present(unit) and state.is_present(into) and unit != into
    if not state.is_of_units or not is_possible or {unit, into} & _merging(homes):
        return Applied()
    state.homes = msgspec.structs.replace(
        homes, merged={**homes.merged, unit: into}, robots=_without(homes.robots, unit)
    )
    detail = f'its robots go to {into}: {command.reason}'
    return Applied((Change('squad_merges', robot=unit, detail=detail),))


def split(state: LedgerState, command: SplitUnit) -> Applied:
    """Have some robots of a squad begin a new one."""
    home, homes = command.home, state.homes
    is_new = home not in state.roster and home not in homes.founders
    if not state.is_of_units or not is_new or not command.robots:
        return Applied()
    state.homes = msgspec.structs.replace(
        homes,
        founders={**homes.founders, home: command.robots[0]},
        robots={**homes.robots, **dict.fromkeys(command.robots, home)},
    )
    detail = f'{", ".join(command.robots)} make {home}: {command.reason}'
    return Applied((Change('squad_splits', robot=command.unit, detail=detail),))


def forget_squad(state: LedgerState, unit: GroupId) -> None:
    """Nobody is to belong to a squad that is no more. Its name stays known, and taken."""
    homes = state.homes
    state.homes = msgspec.structs.replace(
        homes,
        robots=_without(homes.robots, unit),
        merged={one: into for one, into in homes.merged.items() if unit not in (one, into)},
    )


# In the squads


def follow_pins(state: LedgerState, command: FollowPins) -> Applied:
    """Know who is pinned."""
    state.homes = msgspec.structs.replace(state.homes, pinned=command.pinned)
    return Applied()


def follow_homes(state: LedgerState, command: FollowHomes) -> Applied:
    """Let those go who are to belong elsewhere, and keep those who are not, or not any more."""
    before = state.moving
    moving = {}
    for robot, has_arrived in command.elsewhere:
        is_dismissed = robot in state.leaving and robot in state.duty.leaving | state.duty.left
        if robot in state.members and not is_dismissed:
            step = min(before.get(robot, Parting.TOLD), Parting.FREE)
            moving[robot] = Parting.ARRIVED if has_arrived else step
    if moving == before:
        return Applied()
    state.moving = moving
    state.leaving = (state.leaving - before.keys()) | moving.keys()
    named = ', '.join(moving)
    return Applied((Change('homes_followed', detail=named or 'everybody stays'),))


def let_go(state: LedgerState, command: LetGo) -> Applied:
    """A robot has nothing here any more that it would leave behind."""
    robot = command.robot
    if (
        state.moving.get(robot) is not Parting.TOLD
        or state.count_held(robot)
        or any(one.robot == robot for one in state.reservations.values())
    ):
        return Applied()
    state.moving = {**state.moving, robot: Parting.FREE}
    return Applied((Change('robot_let_go', robot=robot),))


def _merging(homes: Homes) -> set[GroupId]:
    return {*homes.merged, *homes.merged.values()}


def _without(homes: dict[str, GroupId], unit: GroupId) -> dict[str, GroupId]:
    return {one: home for one, home in homes.items() if home != unit}


SECTION = Section(
    'squads',
    Scope.COPIED,
    fields=fields(LOST, 'homes', 'moving', 'seats_above'),
    rules={
        FollowPins: follow_pins,
        FollowHomes: follow_homes,
        LetGo: let_go,
        MergeUnit: merge,
        SplitUnit: split,
        PinMembership: requests.pin,
        FollowSeats: orders.follow_seats,
    },
    renamed=None,
    time_stepped=None,
    restored=None,
)
