# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads a robot description from URDF or xacro, and finds its meshes."""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
import xml.etree.ElementTree as Xml
from collections.abc import Iterator
from dataclasses import dataclass
from importlib.util import find_spec
from pathlib import Path

from defusedxml import DefusedXmlException
from defusedxml.ElementTree import fromstring

from muster.core.types import ConfigurationError
from muster.runtime.files.robots.assets import Asset

ROS_PACKAGE = 'package://'
XACRO_S = 60.0
"""[s] that expanding a xacro file may take."""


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
            data = path.read_bytes()
        except OSError as error:
            raise ConfigurationError(f'{path} cannot be read: {error.strerror}') from error
        if path.suffix == '.xacro' or b'<xacro:' in data:
            data = self._expanded(path)
        try:
            robot: Xml.Element = fromstring(data)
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
        installed = (Path(x, 'share', package) for x in _paths('AMENT_PREFIX_PATH'))
        sources = (Path(x, package) for x in _paths('ROS_PACKAGE_PATH'))
        # Descriptions are often copied out of their package, with the folders inside it.
        around = (x for one in (near, *near.parents[:3]) for x in (one / package, one))
        for folder in (*installed, *sources, *around):
            if os.path.isfile(folder / inside):  # noqa: PTH113 (raises for a name that is too long)
                return folder / inside
        raise ConfigurationError(
            f'{url} is in no known package; source its workspace, or name its folder in `packages`'
        )

    def _packages(self, near: Path) -> dict[str, Path]:
        """Those that are named, and the one that holds a folder."""
        manifests = (one / 'package.xml' for one in (near, *near.parents))
        found = {}
        if manifest := next((one for one in manifests if one.is_file()), None):
            try:
                name = fromstring(manifest.read_bytes()).findtext('name', '').strip()
                found[name] = manifest.parent
            except (OSError, Xml.ParseError, ValueError):
                pass  # It is no ROS package.
        return found | dict(self.packages)

    def _expanded(self, path: Path) -> bytes:
        """xacro finds packages only by the ament index, so it gets one for those in `packages`."""
        if not find_spec('xacro'):
            raise ConfigurationError(f'{path} needs xacro; run `pip install xacro`')
        with tempfile.TemporaryDirectory(prefix='muster_xacro_') as prefix:
            index = Path(prefix, 'share', 'ament_index', 'resource_index', 'packages')
            index.mkdir(parents=True)
            for name, folder in self._packages(path.parent).items():
                if name.replace('-', '_').isidentifier():
                    (index / name).touch()
                    Path(prefix, 'share', name).symlink_to(folder.absolute())
            command = [sys.executable, '-c', 'import xacro; xacro.main()', str(path)]
            command += [f'{name}:={value}' for name, value in self.arguments]
            prefixes = os.pathsep.join((prefix, *_paths('AMENT_PREFIX_PATH')))
            environment = {**os.environ, 'AMENT_PREFIX_PATH': prefixes}
            try:
                done = subprocess.run(
                    command, env=environment, capture_output=True, timeout=XACRO_S
                )
            except subprocess.TimeoutExpired as error:
                raise ConfigurationError(f'{path}: xacro does not end; correct it') from error
            expanded = done.stdout
            for link in Path(prefix, 'share').iterdir():  # `$(find ...)` has put them into paths
                expanded = expanded.replace(bytes(link) + b'/', bytes(link.resolve()) + b'/')
        if done.returncode:
            said = ' '.join(done.stderr.decode(errors='replace').split())[-300:]
            raise ConfigurationError(
                f'{path}: xacro fails: {said}; give its arguments in `xacro_args`, and the '
                'folders of its packages in `packages`'
            )
        return expanded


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
    for joint in robot.findall('joint'):
        parent = end_of(joint, 'parent')
        if parent == 'world' or joint.get('type') == 'floating':
            robot.remove(joint)
            for link in robot.findall('link'):
                if link.get('name') == parent:
                    robot.remove(link)


def _tree_problems(robot: Xml.Element) -> Iterator[str]:
    links = {link.get('name', '') for link in robot.findall('link')}
    joints = robot.findall('joint')
    for joint in joints:
        for which in ('parent', 'child'):
            if (name := end_of(joint, which)) not in links:
                yield f'the {which} of the joint {joint.get("name")} is {name!r}, which is no link'
    if len(roots := _roots(robot)) != 1:
        yield f'it must have one base link, but has {", ".join(roots) or "none"}'
    reached = set(roots)
    for _ in joints:
        reached |= {end_of(x, 'child') for x in joints if end_of(x, 'parent') in reached}
    if reached != links or len(joints) != len(links) - 1:
        yield 'its joints form a loop, or two links have one name'


def _paths(variable: str) -> list[str]:
    return [one for one in os.environ.get(variable, '').split(os.pathsep) if one]
