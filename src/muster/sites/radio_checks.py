# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds what cannot work as meant in a site with areas or lifts without radio."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator

from muster.core.loads import CARRY, PICK
from muster.core.site.local_rules import Rule
from muster.runtime.files.team_file import Team
from muster.runtime.files.world_file import DOCK, EVACUATION, PARKING, SEAT, World

RESTING_PLACES = {
    DOCK: 'dock',
    SEAT: 'seat',
    PARKING: 'parking place',
    EVACUATION: 'evacuation place',
}
SPARES_TWO = 5
"""The smallest group that keeps its majority while one member is off and another has no radio."""


def radio_problems(team: Team, world: World) -> Iterator[str]:
    """Yield the message of each warning."""
    book = world.roadmap().rules.local
    if not book.without_radio:
        return
    poses = {
        f'the {RESTING_PLACES[place.kind]} {name}': world.pose_of(name)
        for name, place in world.places.items()
        if place.kind in RESTING_PLACES
    }
    for robot in team.robots:
        poses[f'the start of {robot.name}'] = team.start_pose(robot.name)
        if robot.home in world.places:
            poses[f'the home of {robot.name}'] = world.pose_of(robot.home)
    for what, at in poses.items():
        if area := book.without_radio_at(world.level_of(at.level), complex(at.x, at.y), 0.0):
            yield f'{what} lies in {area.words}, so no robot can stay there; move it outside'
    for squad, size in Counter(team.member_squads().values()).items():
        if size == 2:
            yield (
                f'squad {squad} has two members, so one stands while the other is in '
                f'{book.without_radio[0].words}; add a witness or a third robot'
            )


def _uncovered_exits(world: World) -> Iterator[tuple[str, Rule]]:
    """Yield each place with radio whose route to the nearest evacuation place has none."""
    roadmap = world.roadmap()
    book = roadmap.rules.local
    if not book.without_radio:
        return
    covered = {
        name: at
        for name, at in roadmap.places.items()
        if not book.without_radio_at(at.level, complex(at.x, at.y), 0.0)
    }
    exits = [covered[k] for k, x in world.places.items() if x.kind == EVACUATION and k in covered]
    for name, start in covered.items():
        metres = {at: roadmap.distance(start, at) for at in exits if at.level == start.level}
        route = roadmap.route(start, min(metres, key=metres.__getitem__)) if metres else ()
        line = [complex(at.x, at.y) for at in (start, *route)]
        for area in book.without_radio:
            region = area.regions.get(start.level)
            if region is not None and not region.least_distance(line):
                yield name, area


def radio_notes(team: Team, world: World) -> Iterator[str]:
    """Yield the risks that a team takes with the default settings. They are no warnings."""
    if len(team.member_squads()) < SPARES_TWO and (found := next(_uncovered_exits(world), None)):
        yield (
            f'the evacuation route from {found[0]} leads through {found[1].words}, which no voter '
            f'enters while another is off; add witnesses up to {SPARES_TWO} members, or mark an '
            'evacuation place on that side'
        )
    if team.coordination.retreat_m or team.skills.keys().isdisjoint((CARRY, PICK)):
        return
    for squad, size in Counter(team.member_squads().values()).items():
        if 2 < size < SPARES_TWO and len(team.robots) > 1:
            group = f'squad {squad}' if squad else 'the team'
            yield (
                'a robot that fetches the load of a silent teammate may lose its radio there too, '
                f'and {group} would then have no majority; set `coordination.retreat_m`, or '
                f'add witnesses up to {SPARES_TWO} members'
            )
