# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""From a team file to what the simulation needs of it."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from itertools import combinations
from pathlib import Path

from muster.core.floor.people import PeopleConfig
from muster.core.loads import capacity_of
from muster.core.types import ConfigurationError, separation
from muster.extensions.vehicles.simulation.fleet import identity_of, traits_of
from muster.extensions.vehicles.vda5050.layout import Layout
from muster.models.serving.ladder_file import LadderFile, camera_ladders
from muster.runtime.files.floor import floor_of
from muster.runtime.files.gait_file import GaitFile, read_gait
from muster.runtime.files.robots.battery_traits import (
    BatteryTraits,
    unknown_names,
)
from muster.runtime.files.robots.handling import Handling
from muster.runtime.files.robots.model_file import read_model
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import SHIPPED_MODELS, RobotEntry, Team, read_team
from muster.runtime.files.world_file import World, read_world
from muster.runtime.files.yaml_file import file_error, read_yaml
from muster.runtime.paths import path_beside
from muster.sites.model_checks import model_mistakes
from muster_sim.bodies.robot_model import model_of
from muster_sim.scene.cutouts import read_cutout
from muster_sim.simulation_setup import RobotStart, Setup, VehicleStart
from muster_sim.walking.policy_file import PolicyFile
from muster_sim.walking.policy_messages import policy_address

ROOM_M = 0.4
"""Between robots that stand beside each other."""


def read_setup(
    team: str,
    world: str | None,
    seed: int,
    hoist_after_s: float,
    with_window: bool = False,
    hoist_needs_company: bool = False,
    handling: Handling | None = None,
    bodies: Mapping[str, BatteryTraits] | None = None,
) -> Setup:
    """Read a team file, and the world file it names unless another is given.

    Raises
    ------
    ConfigurationError
        listing the mistakes in either file, or the robots that start where there is no room.
    """
    team_file = find_config(team, 'teams')
    described, place = read_team(team_file)
    world_file = find_config(described.world, 'worlds', team_file.parent)
    if world is not None:
        place = read_world(world_file := find_config(world, 'worlds'))
    place = _with_pictures(place, world_file)
    starts = {robot.name: described.start_pose(robot.name) for robot in described.robots}
    stuck = [
        f'{name} starts at ({pose.x:g}, {pose.y:g}), which leaves no room beside {obstacle}'
        for name, pose in starts.items()
        if (obstacle := floor_of(place, pose.level).obstacle_at(pose))
    ]
    stuck += [
        f'{one} and {other} start less than {ROOM_M:g} m from each other'
        for (one, here), (other, there) in combinations(starts.items(), 2)
        if separation(here, there) < ROOM_M
    ]
    stuck += [
        f'{robot.name} is kinematic and has no joints to control; leave out its tier or walks_by'
        for robot in described.robots
        if robot.walks_by and robot.tier == 'kinematic'
    ]
    bodies = bodies or {}
    stuck += unknown_names(bodies, starts, place.docks())
    if stuck:
        raise ConfigurationError('\n'.join(stuck))
    for name in {one.model for one in described.robots} - set(SHIPPED_MODELS):
        model, path = read_model(name)
        if mistakes := list(model_mistakes(model, path.parent, is_strict=False)):
            raise file_error(path, mistakes)
    return Setup(
        world=place,
        robots=tuple(
            RobotStart(
                robot.name,
                robot.start,
                robot.battery,
                robot.model,
                robot.tier,
                described.motion_of(robot).battery_j,
                described.motion_of(robot).charge_w,
                robot.level,
                policy_address(robot.name) if robot.walks_by else '',
                _gait_of(robot, team_file) if robot.gait else None,
                _ladder_name(robot.walks_by, team_file) if robot.walks_by else '',
                most_loads=capacity_of(robot.quantities),
                swap_s=described.motion_of(robot).swap_s,
                battery=bodies.get(robot.name, BatteryTraits()),
                camera=robot.simulated_camera,
                has_ladders=bool(described.ladders_of(robot)),
                camera_topics=_camera_topics(described.ladders_of(robot), team_file),
                has_lidar=robot.lidar and not robot.stock_drivers,
                has_stock_drivers=robot.stock_drivers,
            )
            for robot in described.robots
        ),
        seed=seed,
        handling=handling or Handling(),
        hoist_after_s=hoist_after_s,
        hoist_needs_company=hoist_needs_company,
        with_window=with_window,
        command_timeout_s=described.coordination.command_timeout_s,
        vehicles=tuple(_vehicles(described, place)),
        people=PeopleConfig(**described.people.model_dump()) if described.people else None,
    )


def _with_pictures(world: World, world_file: Path) -> World:
    """Check the pictures that people wear, and give each its whole path."""
    people = list(world.people)
    for number, person in enumerate(people):
        if person.picture:
            path = path_beside(world_file.parent, person.picture)
            try:
                read_cutout(path)
            except ConfigurationError as error:
                raise file_error(world_file, [f'people[{number}].picture: {error}']) from None
            people[number] = person.model_copy(update={'picture': str(path)})
    return world.model_copy(update={'people': tuple(people)})


def _camera_topics(ladders: Iterable[str], team_file: Path) -> frozenset[str]:
    cameras = [one.camera for one in camera_ladders(ladders, team_file.parent)]
    topics = ('neighbours', 'sightings')
    return frozenset(topic for topic in topics if any(getattr(x, topic) for x in cameras))


def _vehicles(team: Team, world: World) -> Iterator[VehicleStart]:
    for one in team.vehicles:
        assert team.vda5050 is not None
        if one.home not in world.places:
            raise ConfigurationError(f'{one.name} has no home in this world to start at; name one')
        at = world.pose_of(one.home)
        identity = identity_of(team.vda5050, one, Layout(world), at)
        yield VehicleStart(one.name, (at.x, at.y, at.yaw), traits_of(one), identity, at.level)


def _gait_of(robot: RobotEntry, team_file: Path) -> GaitFile:
    gait = read_gait(robot.gait, team_file.parent)
    try:
        PolicyFile.of(model_of(robot.model), gait)
    except ConfigurationError as error:
        raise ConfigurationError(f'{robot.gait}, for {robot.name}: {error}') from error
    return gait


def _ladder_name(walks_by: str, team_file: Path) -> str:
    return read_yaml(find_config(walks_by, 'ladders', team_file.parent), LadderFile).ladder
