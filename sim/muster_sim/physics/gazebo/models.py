# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Solids and robots as SDF models, with what muster has to know of their links."""

from __future__ import annotations

import xml.etree.ElementTree as Xml
from dataclasses import dataclass, field

import numpy as np
from numpy.typing import NDArray
from scipy.spatial.transform import Rotation

from muster_sim import rotations
from muster_sim.bodies.robot_model import RobotModel
from muster_sim.bodies.skeleton import BASE, HOLDING_TORQUE, Skeleton
from muster_sim.physics.engine import (
    FRICTION,
    ORIGIN,
    SOLE_FRICTION,
    UNTURNED,
    Color,
    Role,
    Solid,
    Vector,
)
from muster_sim.sdf.jointed import LINK_PREFIX, jointed
from muster_sim.sdf.markup import add_inertia, add_texts, numbers
from muster_sim.walking.policy_file import PolicyFile

Array = NDArray[np.float64]

ROBOTS, EVERYTHING = 0x1, 0xFFFF
"""Collision masks: two shapes touch if theirs share a bit."""
LOOSE_BITS = 15
"""A mask cannot change, so loose bodies take turns with the other bits and pass through each
other from the start."""


@dataclass(frozen=True)
class Inertia:
    """Of a link, in its own frame."""

    mass: float
    center: Array
    tensor: Array


@dataclass
class Model:
    """One body. Joint n moves link n, and the base is the last link."""

    sdf: Xml.Element
    at: Vector
    turn: Vector
    """Of its base link: at the start, or where it was last put."""
    solid: Solid | None = None
    links: list[str] = field(default_factory=list)
    """Empty if the physics does not move it."""
    inertias: list[Inertia] = field(default_factory=list)
    joints: dict[str, float] = field(default_factory=dict)
    """The damping [N m s/rad] of each, by name."""
    posture: Array = field(default_factory=lambda: np.zeros(0))
    """[rad] the angles at which Gazebo's joints are at zero."""


def solid_model(name: str, solid: Solid, loose_before: int) -> Model:
    """`loose_before` counts the loose bodies that the scene has already."""
    is_loose = solid.role is Role.LOOSE
    sdf = Xml.Element('model', name=name)
    add_texts(sdf, static=str(not is_loose).lower(), pose=numbers(*solid.at, 0, 0, solid.yaw))
    link = Xml.SubElement(sdf, 'link', name='link')
    if solid.role is not Role.SHOWN:
        masks = {Role.FIXED: EVERYTHING, Role.MOVED: ROBOTS}
        mask = masks.get(solid.role, 2 << loose_before % LOOSE_BITS)
        _add_surface(_add_shape(link, 'collision', solid.shape, solid.size), FRICTION, mask)
    if solid.color is not None:
        for part in solid.parts:
            size = part.half[:1] if part.is_ball else [2 * half for half in part.half]
            look = _add_shape(link, 'visual', 'sphere' if part.is_ball else 'box', size, part.at)
            _paint(look, solid.color)
        if not solid.parts:
            _paint(_add_shape(link, 'visual', solid.shape, solid.size), solid.color)
    model = Model(sdf, solid.at, rotations.upright(solid.yaw).tolist(), solid)
    if is_loose:
        x, y, z = (side * side for side in solid.size)
        add_inertia(
            link, solid.mass_kg, tuple(solid.mass_kg / 12 * a for a in (y + z, x + z, x + y))
        )
        model.links, model.inertias = ['link'], [_inertia_of(link)]
    return model


def robot_model(
    name: str, model: RobotModel, policy: PolicyFile, start: Vector, height: float, is_shown: bool
) -> tuple[Model, Skeleton]:
    """A robot that stands in the policy's posture at x, y and yaw."""
    x, y, yaw = start
    pose = numbers(x, y, height, 0, 0, yaw)
    sdf, efforts = jointed(name, pose, model, policy, is_shown, is_damped=False)
    for collision in sdf.iter('collision'):
        _add_surface(collision, SOLE_FRICTION, ROBOTS)
    children = {joint.get('name'): joint.findtext('child', '') for joint in sdf.findall('joint')}
    links = [*(children[joint] for joint in policy.joint_names), sdf.get('canonical_link', '')]
    by_name = {link.get('name'): link for link in sdf.findall('link')}
    inertias = [_inertia_of(by_name[link]) for link in links]
    names = {number: link.removeprefix(LINK_PREFIX) for number, link in enumerate(links[:-1])}
    numbered = {link: number for number, link in names.items()}
    left, right = (numbered[foot] for foot in model.feet)
    skeleton = Skeleton(
        joints=tuple(names),
        effort_limit=tuple(effort or HOLDING_TORQUE for effort in efforts),
        feet=(left, right),
        torso=numbered.get(model.file.hands.link, BASE),
        link_names={BASE: 'base', **names},
        masses={number: inertias[number].mass for number in (BASE, *names)},
        base_center=tuple(inertias[BASE].center.tolist()),
        base_turn=UNTURNED,
    )
    at, turn = (x, y, height), rotations.upright(yaw).tolist()
    joints = dict(zip(policy.joint_names, map(float, policy.damping), strict=True))
    return Model(sdf, at, turn, None, links, inertias, joints, np.array(policy.posture)), skeleton


def _inertia_of(link: Xml.Element) -> Inertia:
    pose = np.array(link.findtext('inertial/pose', '').split(), float)
    tensor = [
        [float(link.findtext(f'inertial/inertia/i{min(a, b)}{max(a, b)}', '0')) for b in 'xyz']
        for a in 'xyz'
    ]
    axes = Rotation.from_euler('xyz', pose[3:]).as_matrix()
    return Inertia(float(link.findtext('inertial/mass', '')), pose[:3], axes @ tensor @ axes.T)


def _add_shape(
    link: Xml.Element, tag: str, shape: str, size: Vector, at: Vector = ORIGIN
) -> Xml.Element:
    element = Xml.SubElement(link, tag, name=f'{tag}_{len(link)}')
    add_texts(element, pose=numbers(*at, 0, 0, 0))
    geometry = Xml.SubElement(Xml.SubElement(element, 'geometry'), shape)
    if shape == 'box':
        add_texts(geometry, size=numbers(*size))
    else:
        add_texts(geometry, **dict(zip(('radius', 'length'), size, strict=False)))
    return element


def _add_surface(collision: Xml.Element, friction: float, mask: int) -> None:
    surface = Xml.SubElement(collision, 'surface')
    sliding = Xml.SubElement(Xml.SubElement(surface, 'friction'), 'ode')
    add_texts(sliding, mu=friction, mu2=friction)
    add_texts(Xml.SubElement(surface, 'contact'), collide_bitmask=mask)


def _paint(visual: Xml.Element, color: Color) -> None:
    add_texts(Xml.SubElement(visual, 'material'), ambient=numbers(*color), diffuse=numbers(*color))
