# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The `<world>` of a scene: a user's own or an empty one, with its pace and Gazebo's systems."""

from __future__ import annotations

import os
import xml.etree.ElementTree as Xml
from collections.abc import Iterable
from pathlib import Path

from muster.core.types import ConfigurationError
from muster.runtime.files.robots.templates import expand_xml
from muster.runtime.files.robots.xml_file import parse_xml
from muster.runtime.files.text_file import read_bytes
from muster.sites.formats.sdf_models import near_folders
from muster_sim.sdf.markup import add_texts

SDF_VERSION = '1.9'
SYSTEMS = (
    ('gz-sim-physics-system', 'gz::sim::systems::Physics'),
    ('gz-sim-user-commands-system', 'gz::sim::systems::UserCommands'),
    ('gz-sim-scene-broadcaster-system', 'gz::sim::systems::SceneBroadcaster'),
)


def empty_world(name: str) -> Xml.Element:
    """The root of a file whose world has only a sun."""
    root = Xml.Element('sdf', version=SDF_VERSION)
    scene = Xml.SubElement(root, 'world', name=name)
    sun = Xml.SubElement(scene, 'light', type='directional', name='sun')
    add_texts(sun, cast_shadows='true', pose='0 0 10 0 0 0', direction='-0.5 0.1 -0.9')
    return root


def resource_path(own_scene: Path, inherited: str) -> str:
    """GZ_SIM_RESOURCE_PATH, with the folders in which `muster import` finds a world's models."""
    folders = (str(one) for one in near_folders(own_scene.absolute().parent) if one.is_dir())
    return os.pathsep.join(filter(None, (inherited, *folders)))


def set_pace(
    scene: Xml.Element, step_s: float, speed: float, systems: Iterable[tuple[str, str]]
) -> None:
    """Give a world its step [s], its real-time factor (0: unlimited), and these systems."""
    if scene.find('physics') is None:
        Xml.SubElement(scene, 'physics', name='default', type='ignored')
    for physics in scene.findall('physics'):
        for one in (*physics.findall('max_step_size'), *physics.findall('real_time_factor')):
            physics.remove(one)
        add_texts(physics, max_step_size=step_s, real_time_factor=speed)
    add_systems(scene, systems)


def add_systems(scene: Xml.Element, systems: Iterable[tuple[str, str]]) -> None:
    """Add those that the world lacks. It may have them under the names of Fortress."""
    present = {
        one.get('name', '').replace('ignition::gazebo', 'gz::sim')
        for one in scene.findall('plugin')
    }
    for filename, name in systems:
        if name not in present:
            Xml.SubElement(scene, 'plugin', filename=filename, name=name)


def read_world(path: Path) -> Xml.Element:
    """The root of a user's file. Raises ConfigurationError unless it is an SDF world."""
    try:
        root = parse_xml(expand_xml(read_bytes(path), path))
    except ConfigurationError as error:
        raise ConfigurationError(f'{path}: {error}; world must name an SDF file') from error
    if root.tag != 'sdf' or root.find('world') is None:
        raise ConfigurationError(f'{path} holds no <world>; world must name an SDF world')
    return root
