# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Small parts of SDF that the scene and its bodies share."""

from __future__ import annotations

import xml.etree.ElementTree as Xml

ODOMETRY_HZ = 50
COLORS = {
    'floor': '0.82 0.82 0.80 1',
    'wall': '0.60 0.62 0.66 1',
    'box': '0.35 0.45 0.60 1',
    'stairs': '0.72 0.70 0.64 1',
    'parcel': '0.80 0.58 0.32 1',
    'robot': '0.20 0.20 0.24 1',
    'person': '0.95 0.45 0.10 1',
    'nose': '0.95 0.60 0.10 1',
}


def add_plugin(model: Xml.Element, library: str, name: str, **settings: object) -> Xml.Element:
    """Add one of Gazebo's own systems."""
    plugin = Xml.SubElement(
        model, 'plugin', filename=f'gz-sim-{library}-system', name=f'gz::sim::systems::{name}'
    )
    add_texts(plugin, **settings)
    return plugin


def add_odometry(model: Xml.Element, dimensions: int) -> None:
    """Have a model publish `/model/<name>/odometry`."""
    add_plugin(
        model,
        'odometry-publisher',
        'OdometryPublisher',
        odom_frame='map',
        robot_base_frame=f'{model.get("name")}/base_link',
        odom_publish_frequency=ODOMETRY_HZ,
        dimensions=dimensions,
    )


def paint(visual: Xml.Element, look: str) -> None:
    add_texts(Xml.SubElement(visual, 'material'), ambient=COLORS[look], diffuse=COLORS[look])


def add_inertia(
    link: Xml.Element, mass_kg: float, moments: tuple[float, ...], pose: str = '0 0 0 0 0 0'
) -> None:
    inertial = Xml.SubElement(link, 'inertial')
    add_texts(inertial, pose=pose, mass=mass_kg)
    ixx, iyy, izz = (f'{one:.6g}' for one in moments)
    add_texts(Xml.SubElement(inertial, 'inertia'), ixx=ixx, iyy=iyy, izz=izz)


def add_texts(parent: Xml.Element, /, **values: object) -> None:
    for name, value in values.items():
        Xml.SubElement(parent, name).text = str(value)


def numbers(*values: float) -> str:
    return ' '.join(f'{value:.12g}' for value in values)
