# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds what cannot work as meant in a site with areas or lifts without radio."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator

from muster.runtime.files.team_file import Team
from muster.runtime.files.world_file import World


def radio_problems(team: Team, world: World) -> Iterator[str]:
    """Yield the message of each warning."""
    book = world.roadmap().rules.local
    if not book.without_radio:
        return
    poses = {f'the dock {name}': world.pose_of(name) for name in world.docks()}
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
