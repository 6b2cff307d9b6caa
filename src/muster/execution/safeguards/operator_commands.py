# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The rules for what operators ask of one body: to be located, to get up, and to be driven."""

from __future__ import annotations

import math
from collections.abc import Sequence

from muster.core.coordinator.base.effects import Report
from muster.core.types import MusterError, Pose2D, RobotId
from muster.execution.safeguards.dead_man import DeadMan
from muster.runtime.files.world_file import World

AT_WORK = 'it is at work: stop it first with `muster estop`'
GETTING_UP = 'is getting up'


class CommandRefusedError(MusterError):
    """Why a command is not carried out, with the remedy."""


def stated_pose(world: World, place: str, pose: Pose2D, own_level: str) -> Pose2D:
    """Where an operator says that a robot stands. A place gives the heading if that is NaN."""
    x, y, yaw, level = pose.x, pose.y, pose.yaw, pose.level
    if place:
        if place not in world.places:
            raise CommandRefusedError(f'the world has no place {place[:64]!r}')
        at = world.pose_of(place)
        x, y, yaw, level = at.x, at.y, at.yaw if math.isnan(yaw) else yaw, at.level
    if level and level not in world.levels:
        known = ', '.join(world.levels) or 'none'
        raise CommandRefusedError(f'the world has no level {level[:64]!r}; it has {known}')
    x_min, y_min, x_max, y_max = world.bounds
    if not (x_min <= x <= x_max and y_min <= y <= y_max):
        raise CommandRefusedError(f'({x:g}, {y:g}) is outside the bounds {list(world.bounds)}')
    if not math.isfinite(yaw):
        raise CommandRefusedError('the heading is missing: give x,y,yaw')
    return Pose2D(x, y, math.remainder(yaw, math.tau), level or own_level)


def located(robot: RobotId, pose: Pose2D, by: str) -> tuple[Report, str]:
    """The event and the answer of a robot whose pose an operator has given or confirmed."""
    data = {'by': by, 'x': round(pose.x, 3), 'y': round(pose.y, 3), 'yaw': round(pose.yaw, 3)}
    level = f' on {pose.level}' if pose.level else ''
    degrees = round(math.degrees(pose.yaw))
    answer = f'stands at ({pose.x:.2f}, {pose.y:.2f}){level}, heading {degrees} degrees'
    return Report('robot_located', subject=robot, data=data), answer


def allow_get_up(robot: RobotId, is_stopped: bool, has_fallen: bool, by: str) -> Report:
    """The event of a robot that may get up."""
    if is_stopped:
        raise CommandRefusedError('it is stopped: release it first with `muster estop --release`')
    if not has_fallen:
        raise CommandRefusedError('it has not fallen')
    return Report('robot_told_to_get_up', subject=robot, data={'by': by})


def lifted(robot: RobotId, sources: Sequence[str], by: str) -> tuple[Report, str]:
    """The event and the answer of a robot whose silent sources an operator has overruled."""
    if not sources:
        raise CommandRefusedError(
            'no silent source restricts it; one that still publishes must lift its own restriction'
        )
    names = ', '.join(source or 'a node without a name' for source in sources)
    report = Report('limits_lifted', subject=robot, detail=names, data={'by': by})
    return report, f'is no longer restricted by {names}'


def allow_driving(dead_man: DeadMan | None, person: str) -> DeadMan:
    """The control of a robot that this person may drive now."""
    if dead_man is None:
        raise CommandRefusedError(
            'it cannot be driven now: take its request for help first, and see that it is '
            'upright, has a leader, and is neither stopped nor paused'
        )
    if dead_man.person != person:
        raise CommandRefusedError(f'{dead_man.person} drives it; take its request over')
    return dead_man
