# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A world and its robots as SDF, the format that Gazebo reads."""

from __future__ import annotations

import math
import xml.etree.ElementTree as Xml
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path

from muster.core.types import ConfigurationError, Pose2D, RobotId
from muster.runtime.files.team_file import SHIPPED_MODELS, RobotEntry, Team
from muster.runtime.files.world_file import World
from muster.runtime.simulators import BRIDGED, LEVELS, why_not
from muster_sim.bodies.robot_model import RobotModel, model_of
from muster_sim.gazebo.articulated import articulated
from muster_sim.gazebo.crowd import Crowd
from muster_sim.scene.levels import LevelLayout
from muster_sim.sdf.figures import visuals_of
from muster_sim.sdf.markup import add_inertia, add_odometry, add_plugin, add_texts, numbers, paint
from muster_sim.sdf.worlds import SYSTEMS, add_systems, empty_world, read_world, set_pace

GLIDING_STEP_S, STEP_S = 0.01, 0.004
"""[s] of a physics step, without and with robots that walk."""
SPEED = 0.5
"""Gazebo does not wait for a gait, and a robot falls if that is late. Slower time leaves room."""
BODY_RADIUS_M = 0.25
HEIGHTS_M = {'robot': 1.3, 'person': 1.7}
CLEARANCE_M = 0.02
"""[m] between a body and the floor: it glides."""
UPRIGHT_KG_M2 = 1e6
"""Moment of inertia of a body against tipping: nothing would right it after it has bumped."""
WRENCH_SYSTEM = ('gz-sim-apply-link-wrench-system', 'gz::sim::systems::ApplyLinkWrench')
LACKING_SKILLS = ('carry_parcel', 'carry_together', 'pick', 'drop', 'open_door', 'sit_down')
"""The standard skills that grip or sit, which no body in Gazebo does."""
ARMS = 'arms'


def lacking_skills(team: Team) -> list[str]:
    """`LACKING_SKILLS`, and the team's own skills that require arms. One that calls a ROS server
    or plays a policy stays, because the user may run what it needs beside Gazebo."""
    own = (kind for kind, x in team.skills.items() if ARMS in x.requires and not x.is_declared)
    return sorted({*LACKING_SKILLS, *own})


def world_sdf(
    world: World,
    robots: Sequence[RobotEntry],
    own_scene: Path | None = None,
    walking: Mapping[RobotId, RobotModel] = {},
    speed: float = SPEED,
) -> str:
    """The whole scene, as text. `muster_sim.gazebo.bridge` names the topics of its bodies.

    Parameters
    ----------
    own_scene : an SDF world that takes the place of the world's walls and things.
    walking : the robots that have joints. The others glide.
    speed : the real-time factor, if any robot walks.
    """
    if len(world.levels) > 1:
        raise ConfigurationError(
            f'{world.name} has {len(world.levels)} levels: {why_not(BRIDGED, LEVELS)}'
        )
    world = LevelLayout.of(world).flatten(world)
    root = _generated(world) if own_scene is None else read_world(own_scene)
    scene, crowd = root.findall('world')[0], Crowd(world)
    taken = {one.get('name') or one.findtext('name') or '' for one in scene}
    if own_scene and (twice := sorted(taken & {*crowd.names, *(one.name for one in robots)})):
        raise ConfigurationError(f'{own_scene} has a model {twice[0]}; rename it, or the robot')
    for one in robots:
        model = walking.get(one.name)
        scene.extend(articulated(one.name, Pose2D(*one.start), model) if model else [_robot(one)])
    if walking:
        set_pace(scene, STEP_S, speed, (*SYSTEMS, WRENCH_SYSTEM))
    elif scene.find('plugin') is not None:  # Harmonic then loads no default systems.
        add_systems(scene, SYSTEMS)
    scene.extend([_body(name, crowd.pose(name), 'person') for name in crowd.names])
    Xml.indent(root)
    return Xml.tostring(root, encoding='unicode', xml_declaration=True) + '\n'


def _generated(world: World) -> Xml.Element:
    root = empty_world(world.name)
    scene = root.findall('world')[0]
    set_pace(scene, GLIDING_STEP_S, 1.0, SYSTEMS)
    scene.extend((*_still(world), *_loose(world)))
    return root


def _robot(robot: RobotEntry) -> Xml.Element:
    """It has the look of its model, where that is installed, and collides as a cylinder."""
    size = robot.body.model_dump(exclude_unset=True) if robot.body else {}
    model = _body(robot.name, Pose2D(*robot.start), 'robot', **size)
    try:
        visuals = list(visuals_of(model_of(robot.model)))
    except ConfigurationError:
        if robot.model not in SHIPPED_MODELS:
            raise
        visuals = []
    link = model.findall('link')[0]
    for visual in link.findall('visual') if visuals else ():
        link.remove(visual)
    for visual in visuals:
        paint(visual, 'robot')
        link.append(visual)
    return model


def _still(world: World) -> Iterable[Xml.Element]:
    x_min, y_min, x_max, y_max = world.bounds
    center = ((x_min + x_max) / 2, (y_min + y_max) / 2)
    floor = (x_max - x_min + 2.0, y_max - y_min + 2.0, 1.0)
    yield _block('floor', floor, (*center, -0.5), 0.0, 'floor')
    for number, wall in enumerate(world.barriers()):
        (x0, y0), (x1, y1) = wall.start, wall.end
        size = (math.dist(wall.start, wall.end) + wall.thickness, wall.thickness, wall.height)
        at = ((x0 + x1) / 2, (y0 + y1) / 2, wall.height / 2)
        yield _block(f'wall_{number}', size, at, math.atan2(y1 - y0, x1 - x0), 'wall')
    for box in world.boxes:
        yield _block(box.name, box.size, (*box.center, box.size[2] / 2), box.yaw, 'box')
    for stairs in world.stairs:
        for level, flight in enumerate(stairs.flights()):
            at = (*flight.center, flight.size[2] / 2)
            name = f'{stairs.name}_{level}'
            # Bodies there have no feet: they glide through.
            yield _block(name, flight.size, at, flight.yaw, 'stairs', is_solid=False)


def _loose(world: World) -> Iterable[Xml.Element]:
    for parcel in world.parcels:
        place = world.places[parcel.place]
        at = (place.x, place.y, parcel.size[2] / 2)
        yield _block(parcel.name, parcel.size, at, place.yaw, 'parcel', parcel.mass_kg)


def _block(
    name: str,
    size: tuple[float, float, float],
    at: tuple[float, float, float],
    yaw: float,
    look: str,
    mass_kg: float = 0.0,
    is_solid: bool = True,
) -> Xml.Element:
    """A box; one without mass never moves."""
    model = Xml.Element('model', name=name)
    add_texts(model, static='false' if mass_kg else 'true', pose=numbers(*at, 0, 0, yaw))
    link = Xml.SubElement(model, 'link', name='link')
    if mass_kg:
        x, y, z = (side * side for side in size)
        add_inertia(link, mass_kg, tuple(mass_kg / 12 * one for one in (y + z, x + z, x + y)))
    for tag in ('collision', 'visual')[not is_solid :]:
        shape = Xml.SubElement(link, tag, name=tag)
        box = Xml.SubElement(Xml.SubElement(shape, 'geometry'), 'box')
        add_texts(box, size=numbers(*size))
        if tag == 'visual':
            paint(shape, look)
    return model


def _body(
    name: str, start: Pose2D, look: str, radius_m: float = BODY_RADIUS_M, height_m: float = 0.0
) -> Xml.Element:
    """An upright body that moves as it is told, with a nose that shows where it looks."""
    height = height_m or HEIGHTS_M[look]
    model = Xml.Element('model', name=name)
    add_texts(model, pose=numbers(start.x, start.y, 0, 0, 0, start.yaw))
    link = Xml.SubElement(model, 'link', name='base_link')
    middle = numbers(0, 0, height / 2 + CLEARANCE_M, 0, 0, 0)
    add_texts(link, gravity='false')
    add_inertia(link, 35.0, (UPRIGHT_KG_M2, UPRIGHT_KG_M2, 1.1), middle)
    for tag in ('collision', 'visual'):
        shape = Xml.SubElement(link, tag, name=tag)
        add_texts(shape, pose=middle)
        cylinder = Xml.SubElement(Xml.SubElement(shape, 'geometry'), 'cylinder')
        add_texts(cylinder, radius=radius_m, length=height)
        if tag == 'visual':
            paint(shape, look)
    nose = Xml.SubElement(link, 'visual', name='nose')
    add_texts(nose, pose=numbers(radius_m, 0, height - 0.1, 0, 0, 0))
    add_texts(Xml.SubElement(Xml.SubElement(nose, 'geometry'), 'box'), size='0.1 0.2 0.06')
    paint(nose, 'nose')
    add_plugin(model, 'velocity-control', 'VelocityControl')
    add_odometry(model, dimensions=2)
    return model
