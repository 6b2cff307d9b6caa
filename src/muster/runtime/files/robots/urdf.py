# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads a robot description from URDF or xacro, and finds its meshes."""

from __future__ import annotations

import os
import xml.etree.ElementTree as Xml
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from xml.parsers.expat import ExpatError

from defusedxml import DefusedXmlException
from defusedxml.ElementTree import fromstring

from muster.core.types import ConfigurationError
from muster.runtime.files.limits import MAX_CHAIN
from muster.runtime.files.robots.assets import Asset
from muster.runtime.files.robots.templates import (
    expand_xml,
    own_package,
    packages_beside,
    search_path,
)
from muster.runtime.files.robots.xml_file import parse_xml, with_blank_comments
from muster.runtime.files.text_file import read_bytes

ROS_PACKAGE = 'package://'


@dataclass(frozen=True)
class Urdf:
    """A description, and what is needed to read it."""

    name: str
    """As the model file writes it."""
    folder: Path
    """To which that name is relative."""
    packages: tuple[tuple[str, Path], ...] = ()
    """The folders of ROS packages that are not installed."""
    arguments: tuple[tuple[str, str], ...] = ()
    """Of xacro."""

    def locate(self) -> Path:
        """The file. Raises ConfigurationError if it is not there."""
        if self.name.startswith(ROS_PACKAGE):
            return Asset('', str(self._in_package(self.name, self.folder))).locate()
        return Asset.of(self.name, self.folder).locate()

    def read(self) -> Xml.Element:
        """The robot as one tree of links, without a link for the world, and with the meshes that
        can be found named by their absolute paths. Raises ConfigurationError."""
        path = self.locate().absolute()
        try:
            data = expand_xml(read_bytes(path), path, dict(self.packages), dict(self.arguments))
            parse_xml(data)  # It enforces the limits, but does not resolve namespaces.
        except ConfigurationError as error:
            if isinstance(cause := error.__cause__, ExpatError):
                raise ConfigurationError(
                    f'{path} is not XML ({cause}); name a URDF file'
                ) from error
            raise ConfigurationError(f'{path}: {error}') from error
        try:
            robot: Xml.Element = fromstring(with_blank_comments(data))
        except (Xml.ParseError, DefusedXmlException, ValueError, LookupError) as error:
            raise ConfigurationError(f'{path} is not XML ({error}); name a URDF file') from error
        if robot.tag != 'robot':
            raise ConfigurationError(
                f'{path} begins with <{robot.tag}> instead of <robot>; name a URDF or xacro file'
            )
        _detach_from_world(robot)
        if problem := next(_tree_problems(robot), ''):
            raise ConfigurationError(f'{path}: {problem}; correct the description')
        for mesh in robot.iter('mesh'):
            mesh.set('filename', self._mesh(mesh.get('filename', ''), path.parent))
        return robot

    def _mesh(self, name: str, folder: Path) -> str:
        if not name.startswith(ROS_PACKAGE):
            return os.path.realpath(folder / name.removeprefix('file://'))
        try:
            return os.path.realpath(self._in_package(name, folder))
        except ConfigurationError:
            return name

    def _in_package(self, url: str, near: Path) -> Path:
        package, _, inside = url.removeprefix(ROS_PACKAGE).partition('/')
        if folder := self._packages(near).get(package):
            return folder / inside
        installed = (Path(x, 'share', package) for x in search_path('AMENT_PREFIX_PATH'))
        sources = (Path(x, package) for x in search_path('ROS_PACKAGE_PATH'))
        # Descriptions are often copied out of their package, with the folders inside it.
        around = (x for one in (near, *near.parents[:3]) for x in (one / package, one))
        for folder in (*installed, *sources, *around):
            if os.path.isfile(folder / inside):  # noqa: PTH113 (raises for a name that is too long)
                return folder / inside
        if folder := packages_beside(near).get(package):
            return folder / inside
        raise ConfigurationError(
            f'{url} is in no known package; source its workspace, or name its folder in `packages`'
        )

    def _packages(self, near: Path) -> dict[str, Path]:
        """Those that are named, and the one that holds a folder."""
        return own_package(near) | dict(self.packages)


def end_of(joint: Xml.Element, which: str) -> str:
    """The name of a joint's `parent` or `child` link."""
    end = joint.find(which)
    return '' if end is None else end.get('link', '')


def movable_joints(robot: Xml.Element) -> dict[str, Xml.Element]:
    """By name, in the order of the description."""
    return {x.get('name', ''): x for x in robot.findall('joint') if x.get('type') != 'fixed'}


def base_link(robot: Xml.Element) -> str:
    """The link that all others hang on."""
    return _roots(robot)[0]


def _roots(robot: Xml.Element) -> list[str]:
    children = {end_of(joint, 'child') for joint in robot.findall('joint')}
    return [x.get('name', '') for x in robot.findall('link') if x.get('name') not in children]


def _detach_from_world(robot: Xml.Element) -> None:
    joints = robot.findall('joint')
    gone = {x for x in joints if end_of(x, 'parent') == 'world' or x.get('type') == 'floating'}
    parents = {end_of(joint, 'parent') for joint in gone}
    gone.update(link for link in robot.findall('link') if link.get('name') in parents)
    robot[:] = [one for one in robot if one not in gone]


def _tree_problems(robot: Xml.Element) -> Iterator[str]:
    links = {one.get('name', '') for one in robot.findall('link')}
    joints = robot.findall('joint')
    for joint in joints:
        for which in ('parent', 'child'):
            if (name := end_of(joint, which)) not in links:
                yield f'the {which} of the joint {joint.get("name")} is {name!r}, which is no link'
    if len(roots := _roots(robot)) != 1:
        yield f'it must have one base link, but has {", ".join(roots) or "none"}'
    children: dict[str, list[str]] = {}
    for joint in joints:
        children.setdefault(end_of(joint, 'parent'), []).append(end_of(joint, 'child'))
    reached, level = set(), roots
    for _ in range(MAX_CHAIN):
        reached.update(level)
        level = [child for link in level for child in children.pop(link, ())]
    if level:
        yield f'a chain of its links is longer than the limit of {MAX_CHAIN}'
    if reached != links or len(joints) != len(links) - 1:
        yield 'its joints form a loop, or two links have one name'
