# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads a robot description from URDF or xacro, and finds its meshes."""

from __future__ import annotations

import os
import re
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
from muster.runtime.files.limits import MAX_URDF_DEPTH
from muster.runtime.files.robots.assets import Asset
from muster.runtime.files.robots.xml_file import with_blank_comments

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
            data = with_blank_comments(path.read_bytes())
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
        if _depth(robot) > MAX_URDF_DEPTH:
            raise ConfigurationError(
                f'{path} is nested deeper than the limit of {MAX_URDF_DEPTH} levels; correct the '
                'description'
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
        if folder := _packages_beside(near).get(package):
            return folder / inside
        raise ConfigurationError(
            f'{url} is in no known package; source its workspace, or name its folder in `packages`'
        )

    def _packages(self, near: Path) -> dict[str, Path]:
        """Those that are named, and the one that holds a folder."""
        return _own_package(near) | dict(self.packages)

    def _expanded(self, path: Path) -> bytes:
        """xacro finds packages only by the ament index, so it gets one for those in `packages`."""
        if not find_spec('xacro'):
            raise ConfigurationError(f'{path} needs xacro; run `pip install xacro`')
        with tempfile.TemporaryDirectory(prefix='muster_xacro_') as prefix:
            index = Path(prefix, 'share', 'ament_index', 'resource_index', 'packages')
            index.mkdir(parents=True)
            packages = _packages_beside(path.parent) | self._packages(path.parent)
            for name, folder in packages.items():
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
            text = done.stderr if done.returncode else done.stdout
            for link in Path(prefix, 'share').iterdir():  # `$(find ...)` has put them into paths
                text = text.replace(bytes(link) + b'/', bytes(link.resolve()) + b'/')
        if done.returncode:
            raise ConfigurationError(f'{path}: {_xacro_problem(text.decode(errors="replace"))}')
        return text


def _own_package(near: Path) -> dict[str, Path]:
    """The ROS package that holds a folder, if any."""
    near = Path(os.path.normpath(near))
    return next(filter(None, map(_package_in, (near, *near.parents))), {})


def _packages_beside(near: Path) -> dict[str, Path]:
    """Those next to the package that holds a folder, unless they are installed. Makers often
    spread a description over several packages of one repository."""
    return {
        name: folder
        for own in _own_package(near).values()
        for sibling in sorted(own.parent.glob('*'))
        for name, folder in _package_in(sibling).items()
        if not any(Path(x, 'share', name).is_dir() for x in _paths('AMENT_PREFIX_PATH'))
    }


def _package_in(folder: Path) -> dict[str, Path]:
    try:
        manifest = fromstring((folder / 'package.xml').read_bytes())
    except (OSError, Xml.ParseError, ValueError, LookupError):
        return {}
    return {manifest.findtext('name', '').strip(): folder}


def _xacro_problem(said: str) -> str:
    """The cause and the remedy, from the error output of xacro."""
    if match := re.search(r"package '([^']+)' not found", said):
        return (
            f'xacro needs the package {match[1]}; source its workspace, or name its folder in '
            f'`packages` (for a draft: --package {match[1]}=FOLDER)'
        )
    if match := re.search(r'Undefined substitution argument (\S+)', said):
        return (
            f'xacro needs the argument {match[1]}; give it in `xacro_args` (for a draft: '
            f'--xacro-arg {match[1]}=VALUE)'
        )
    # Warnings come before the cause, and the chain of includes and macros after it.
    lines = (x for x in said.splitlines() if not x.startswith(('included from', 'instantiated')))
    cause = ' '.join(' '.join(lines).split())[-600:]
    return f'xacro fails: {cause}; correct the description, its `xacro_args` or its `packages`'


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


def _depth(root: Xml.Element) -> int:
    depth, level = 0, [root]
    while level:
        depth, level = depth + 1, [child for one in level for child in one]
    return depth


def _detach_from_world(robot: Xml.Element) -> None:
    for joint in robot.findall('joint'):
        parent = end_of(joint, 'parent')
        if parent == 'world' or joint.get('type') == 'floating':
            robot.remove(joint)
            for link in robot.findall('link'):
                if link.get('name') == parent:
                    robot.remove(link)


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
    reached, ahead = set(), list(roots)
    while ahead:
        reached.add(link := ahead.pop())
        ahead += children.pop(link, ())
    if reached != links or len(joints) != len(links) - 1:
        yield 'its joints form a loop, or two links have one name'


def _paths(variable: str) -> list[str]:
    return [one for one in os.environ.get(variable, '').split(os.pathsep) if one]
