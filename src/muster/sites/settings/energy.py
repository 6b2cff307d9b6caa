# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds settings for charging that are only half made, with which robots would run flat."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence

from muster.core.coordinator.base.config import SIT, WALK
from muster.core.missions import CHARGE
from muster.runtime.files.team_file import RobotEntry, Team
from muster.runtime.files.world_file import SEAT, World
from muster.sites.site import listed
from muster.sites.world_checks import Finding, Severity


def check_energy(
    team: Team, world: World, capabilities: Mapping[str, Sequence[str]]
) -> Iterator[Finding]:
    """One warning for each gap in the settings, with the robots that it concerns."""
    gaps: dict[tuple[str, str], list[str]] = defaultdict(list)
    for robot in team.robots:
        if gap := _charging_gap(team, world, robot, capabilities[robot.name]):
            gaps['cannot_charge', f'will never charge, because {gap}'].append(robot.name)
        if team.motion_of(robot).sit_below and (gap := _sitting_gap(team, world)):
            gaps['cannot_sit', f'will not sit down, because {gap}'].append(robot.name)
    for (code, text), robots in gaps.items():
        yield Finding(Severity.WARNING, code, f'motion: {listed(robots)} {text}')
    motions = [x for x in map(team.motion_of, team.robots) if x.dock_w and CHARGE in team.skills]
    needed = sum(one.idle_w / (one.idle_w + one.dock_w) for one in motions)
    if 0 < len(world.docks()) < needed:
        message = (
            f'motion: the robots need {needed:.1f} docks even if they only stand, but the world '
            f'has {len(world.docks())}; add docks, or correct charge_w and idle_w'
        )
        yield Finding(Severity.WARNING, 'too_few_docks', message)


def _charging_gap(team: Team, world: World, robot: RobotEntry, has: Sequence[str]) -> str:
    skill, docks = team.skills.get(CHARGE), world.docks()
    if not team.motion_of(robot).dock_w:
        if skill is None or not docks or 'charge_w' in robot.own_motion:
            return ''
        return 'charge_w is 0; give the power of a dock in watts, or swap_s for battery swaps'
    if skill is None:
        return 'skills has no charge; add `charge: {}`'
    if not docks:
        return 'the world has no dock; give a place `kind: dock`'
    lacks = [name for name in skill.requires if name not in has]
    return f'skills.charge requires {listed(lacks)}; add that to capabilities' if lacks else ''


def _sitting_gap(team: Team, world: World) -> str:
    has_seat = any(place.kind == SEAT for place in world.places.values())
    if has_seat:
        return '' if SIT in team.skills else 'skills has no sit_down; add `sit_down: {}`'
    if SIT in team.skills or WALK not in team.skills:
        return 'the world has no seat; give a place `kind: seat`'
    return ''
