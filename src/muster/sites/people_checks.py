# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds robots that cannot sense people as their team file says."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

from muster.core.types import ConfigurationError, separation
from muster.runtime.files.lane_delays import lane_delays
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import People, Team
from muster.runtime.files.world_file import World
from muster.runtime.files.yaml_file import read_yaml
from muster.runtime.separation import keeps_separation
from muster.sites.site import listed
from muster.sites.world_checks import Finding, Severity


def check_people(team: Team, world: World, folder: Path) -> Iterator[Finding]:
    """Warn of robots without a source of people, and of cameras that are said to see all round.

    Neither is an error, since a driver may publish `people` without being named in `sensors`.
    """
    people = team.people or People()
    is_kept = keeps_separation(people.config().distance_m, world)
    if team.people is None and not is_kept:
        return
    unnamed = [one for one in team.robots if 'people' not in one.sensors]
    ladders = {name for one in unnamed for name in team.ladders_of(one)}
    cameras = {name for name in ladders if finds_people(name, folder)}
    by_camera = [one.name for one in unnamed if cameras.intersection(team.ladders_of(one))]
    without = [one.name for one in unnamed if one.name not in by_camera]
    if without and is_kept:
        message = (
            f'people: a field or a separation is set, but the files name no source of people for '
            f'{listed(without)}, and a robot without one is unfit; publish `people` and name it '
            "in the robot's `sensors`, or give it a camera ladder with `neighbours: [person]`"
        )
        yield Finding(Severity.WARNING, 'no_source_of_people', message)
    if by_camera and people.view_deg >= 360.0:
        message = (
            'people.view_deg is 360, but a camera is the only source of people for '
            f'{listed(by_camera)}, and only the floor that it shows counts as seen; set it to '
            "the camera's horizontal field of view"
        )
        yield Finding(Severity.WARNING, 'view_too_wide', message)


def people_notes(team: Team, world: World) -> Iterator[str]:
    """Say what the team's rule for people costs on a site while nobody is there."""
    people, speed = (team.people or People()).config(), team.motion.speed
    if not (keeps_separation(people.distance_m, world) and world.lanes):
        return
    rule = 'the separation' if people.separation_m or not people.field_m else 'the field'
    delays = lane_delays(world, team.body_of(), people, speed)
    ways = [way for ends in world.lanes for way in (ends, (ends[1], ends[0]))]
    metres = {way: separation(*map(world.pose_of, way)) for way in ways}
    lost_s = sum(metres[way] * seconds for way, seconds in delays.items())
    times = 1.0 + lost_s * speed / max(sum(metres.values()), 1e-9)
    text = f'with nobody there, {rule} makes a walk over all lanes take {times:.2f} times as long'
    if delays:
        a, b = max(delays, key=delays.__getitem__)
        text += (
            f'; robots are slowest from {a} to {b}, at {1 / (1 / speed + delays[a, b]):.2f} m/s'
        )
    if people.separation_m and times > 1.5:
        text += '. If your risk assessment allows it, `field_m` costs far less'
    yield text


def finds_people(ladder: str, folder: Path) -> bool:
    """Whether a ladder file makes a camera a source of people."""
    from muster.models.serving.ladder_file import LadderFile  # Most teams need no model code.

    try:
        camera = read_yaml(find_config(ladder, 'ladders', folder), LadderFile).camera
    except ConfigurationError:
        return False  # The check of ladders reports it.
    return bool(camera and camera.neighbours)
