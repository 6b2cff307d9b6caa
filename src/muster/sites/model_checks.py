# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds what a robot model file says that its description, gait and policies do not bear out."""

from __future__ import annotations

import math
import os
import xml.etree.ElementTree as Xml
from collections.abc import Iterator
from pathlib import Path

import numpy as np

from muster.core.types import ConfigurationError
from muster.runtime.files.gait_file import GaitFile, read_gait
from muster.runtime.files.limits import MAX_JOINTS
from muster.runtime.files.robots.assets import Asset
from muster.runtime.files.robots.facing import facing_doubt
from muster.runtime.files.robots.model_file import ModelFile
from muster.runtime.files.robots.urdf import base_link, end_of, movable_joints
from muster.runtime.files.text_file import warn

SIMULATED_JOINTS = ('revolute', 'continuous', 'prismatic')
NUMBERS: dict[str, dict[str, tuple[int, ...]]] = {
    './/origin': {'xyz': (3,), 'rpy': (3,)},
    'inertial/mass': {'value': (1,)},
    'inertial/inertia': dict.fromkeys(('ixx', 'ixy', 'ixz', 'iyy', 'iyz', 'izz'), (1,)),
    'collision/geometry/*': {'size': (3,), 'radius': (1,), 'length': (1,), 'scale': (3, 1)},
    'axis': {'xyz': (3,)},
    'limit': dict.fromkeys(('lower', 'upper', 'effort', 'velocity'), (1,)),
    'dynamics': dict.fromkeys(('damping', 'friction'), (1,)),
}
"""By the path of an element in a link or joint: how many numbers its attributes may hold."""
NOT_NEGATIVE = ('value', 'ixx', 'iyy', 'izz', 'size', 'radius', 'length')


def model_mistakes(model: ModelFile, folder: Path, *, is_strict: bool = True) -> Iterator[str]:
    """Each begins with the field that it is about.

    Parameters
    ----------
    folder : of the model file.
    is_strict : if false, wrong numbers only get a warning, since PyBullet runs with many of them.
    """
    gait = None
    try:
        gait = read_gait(model.gait, folder) if model.gait else None
    except ConfigurationError as error:
        yield from (f'gait: {line}' for line in str(error).splitlines())
    for number, policy in enumerate(model.policies if gait else ()):
        assert gait is not None
        if problem := _policy_problem(Asset.of(policy.model, folder), gait):
            yield f'policies[{number}].model: {problem}'
    try:
        robot = model.description(folder).read()
    except ConfigurationError as error:
        yield f'urdf: {error}'
        return
    problems = [f'urdf: {problem}' for problem in description_problems(robot, is_strict)]
    yield from problems
    if not problems and (doubt := facing_doubt(robot, (model.feet.left, model.feet.right))):
        warn(f'{model.urdf}: {doubt}')
    yield from _unknown_names(model, robot, gait)
    listed = {one.name for one in gait.joints} if gait else set()
    for name, joint in movable_joints(robot).items():
        if name in listed and not _number(joint.find('limit'), 'effort') > 0.0:
            yield f'urdf: the joint {name} of the gait has no torque; give it `<limit effort=...>`'


def description_problems(robot: Xml.Element, is_strict: bool = True) -> Iterator[str]:
    """What keeps a description from being simulated."""
    meshes = (one.get('filename', '') for one in robot.findall('link/collision/geometry/mesh'))
    if missing := sorted({one for one in meshes if not os.path.isfile(one)}):  # noqa: PTH113
        yield (
            f'{len(missing)} of its collision meshes are missing, such as {missing[0]}; put them '
            'there, or name the folder of their package in `packages`'
        )
    for name, joint in movable_joints(robot).items():
        if joint.get('type') not in SIMULATED_JOINTS:
            yield f'the joint {name} is {joint.get("type")}; make it revolute, prismatic or fixed'
        elif joint.find('limit') is None and joint.get('type') != 'continuous':
            yield f'the joint {name} has no limits; give it `<limit>`, or make it fixed'
    if not any(_number(one, 'value') > 0.0 for one in robot.findall('link/inertial/mass')):
        yield 'no link has a mass; give the links `<inertial>`'
    if not movable_joints(robot):
        yield 'it has no movable joint; name the description of the whole robot'
    if (count := len(movable_joints(robot))) > MAX_JOINTS:
        yield (
            f'it has {count} moving joints, but the limit of PyBullet is {MAX_JOINTS}; make some '
            'of them fixed, such as those of the fingers'
        )
    for part in (*robot.findall('link'), *robot.findall('joint')):
        for wrong in _wrong_numbers(part):
            problem = f'the {part.tag} {part.get("name")} has {wrong}'
            if is_strict:
                yield problem
            else:
                warn(f'{robot.get("name")}: {problem}')


def _wrong_numbers(part: Xml.Element) -> Iterator[str]:
    for path, attributes in NUMBERS.items():
        if part.get('type') == 'fixed' and path != './/origin':
            continue
        for element in part.findall(path):
            for name in sorted(attributes.keys() & element.attrib.keys()):
                text, counts = element.attrib[name], attributes[name]
                # PyBullet ignores surplus numbers, which some published descriptions have.
                words = text.split()[: None if element.tag == 'origin' else max(counts)]
                values = np.array([_as_float(word) for word in words])
                is_valid = ~np.isnan(values) if element.tag == 'limit' else np.isfinite(values)
                written = f'<{element.tag} {name}="{text[:60]}">'
                if len(values) not in counts or not is_valid.all():
                    yield f'{written}; give {"a number" if counts == (1,) else "three numbers"}'
                elif name in NOT_NEGATIVE and (values < 0).any():
                    yield f'{written}; it must not be negative'
                elif element.tag == 'axis' and not values.any():
                    yield f'{written}; give it a direction'


def _unknown_names(model: ModelFile, robot: Xml.Element, gait: GaitFile | None) -> Iterator[str]:
    joints = movable_joints(robot)
    moving = [end_of(joint, 'child') for joint in joints.values()]
    links = {
        'feet.left': (model.feet.left, moving),
        'feet.right': (model.feet.right, moving),
        'hands.link': (model.hands.link or base_link(robot), [base_link(robot), *moving]),
    }
    for field, (name, known) in links.items():
        if name not in known:
            yield f'{field}: {name!r} is no link that a joint moves; use one of {", ".join(known)}'
    if model.feet.left == model.feet.right:
        yield 'feet.right: it is the left foot too; name the other'
    named = {
        'gait': [one.name for one in gait.joints] if gait else [],
        'posture': list(model.posture),
        'armatures': list(model.armatures),
        'seat.posture': list(model.seat.posture) if model.seat else [],
    }
    for field, names in named.items():
        if unknown := [name for name in names if name not in joints]:
            yield (
                f'{field}: the description has no movable joint {", ".join(unknown)}; use these '
                f'names: {", ".join(joints)}'
            )


def _policy_problem(policy: Asset, gait: GaitFile) -> str:
    """The policy is called once, because a file need not declare the sizes of its tensors."""
    from muster.models.serving.network import open_network  # ONNX Runtime loads slowly

    try:
        path = policy.locate()
        if path.suffix in ('.pt', '.pth'):
            return f'{path.name} is a file of PyTorch; export it to ONNX'
        network, shapes = open_network(path)
    except ConfigurationError as error:
        return str(error)
    observed, driven = gait.observation_size, len(gait.driven)
    if not shapes or len(shapes[0]) != 2 or shapes[0][1] not in (0, observed):
        return (
            f'its first input has the shape {shapes[0] if shapes else "()"}, but the gait gives '
            f"(1, {observed}); correct the gait's observations"
        )
    state = [np.zeros([size or 1 for size in one], np.float32) for one in shapes[1:]]
    try:
        actions, *rest = network((np.zeros((1, observed), np.float32), *state))
    except Exception as error:  # each runtime has errors of its own
        return f'it fails on an observation of zeros: {error}; export it for float32 inputs'
    if actions.size != driven:
        return f"it gives {actions.size} actions for {driven} joints; correct the gait's joints"
    if [one.shape for one in rest[: len(state)]] != [one.shape for one in state]:
        return 'its state must follow the actions in its outputs, in the order of its inputs'
    return ''


def _number(element: Xml.Element | None, name: str) -> float:
    return math.nan if element is None else _as_float(element.get(name, ''))


def _as_float(text: str) -> float:
    try:
        return float(text)
    except ValueError:
        return math.nan
