# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Expands the xacro in robot descriptions and worlds, and refuses other templates."""

from __future__ import annotations

import os
import re
import subprocess
import sys
import tempfile
from collections.abc import Mapping
from importlib.util import find_spec
from pathlib import Path

from muster.core.types import ConfigurationError
from muster.runtime.files.robots.xml_file import parse_xml, with_blank_comments
from muster.runtime.files.text_file import read_bytes
from muster.runtime.paths import user_path
from muster.runtime.size_limit import MAX_BYTES, TOO_LARGE

XACRO_S = 60.0
"""[s] that expanding a xacro file may take."""
OTHER_TEMPLATE = re.compile(rb'>\s*(?:\{%|\{\{[^<{}]*\}\}\s*<\w|@\[(?:for|if)\b)')
"""Jinja and EmPy are valid XML, but the elements that they generate would be lost."""


class MissingForXacroError(ConfigurationError):
    """A file may be correct, but a package, an argument or xacro itself is missing here."""


def expand_xml(
    data: bytes, path: Path, packages: Mapping[str, Path] = {}, arguments: Mapping[str, str] = {}
) -> bytes:
    """Return a file's content as plain XML. The ConfigurationError does not name the file."""
    text = with_blank_comments(data.replace(b'\0', b''))  # This also finds markup in UTF-16.
    if b'<xacro:' in text or ('.xacro' in path.suffixes and re.search(rb'\$[{(]', text)):
        return _expanded(path.absolute(), packages, arguments)
    if OTHER_TEMPLATE.search(text):
        raise ConfigurationError('is a Jinja or EmPy template; expand it, and give the result')
    return data


def _expanded(path: Path, named: Mapping[str, Path], arguments: Mapping[str, str]) -> bytes:
    """xacro finds packages only by the ament index, so it gets one for those that are named."""
    if not find_spec('xacro'):
        raise MissingForXacroError('needs xacro; run `pip install xacro`')
    with tempfile.TemporaryDirectory(prefix='muster_xacro_') as prefix:
        index = Path(prefix, 'share', 'ament_index', 'resource_index', 'packages')
        index.mkdir(parents=True)
        packages = packages_beside(path.parent) | own_package(path.parent) | dict(named)
        for name, folder in packages.items():
            if name.replace('-', '_').isidentifier():
                (index / name).touch()
                Path(prefix, 'share', name).symlink_to(folder.absolute())
        command = [sys.executable, '-c', 'import xacro; xacro.main()', str(path)]
        command += [f'{name}:={value}' for name, value in arguments.items()]
        prefixes = os.pathsep.join((prefix, *search_path('AMENT_PREFIX_PATH')))
        environment = {**os.environ, 'AMENT_PREFIX_PATH': prefixes}
        try:
            done = subprocess.run(command, env=environment, capture_output=True, timeout=XACRO_S)
        except subprocess.TimeoutExpired as error:
            raise ConfigurationError(
                f'xacro exceeds the limit of {XACRO_S:g} s; correct the file'
            ) from error
        text = done.stderr if done.returncode else done.stdout
        for link in Path(prefix, 'share').iterdir():  # `$(find ...)` has put them into paths
            text = text.replace(bytes(link) + b'/', bytes(link.resolve()) + b'/')
    if done.returncode:
        raise _xacro_problem(text.decode(errors='replace'))
    if len(text) > MAX_BYTES:
        raise ConfigurationError(f'once expanded, {TOO_LARGE}; split it')
    return text


def own_package(near: Path) -> dict[str, Path]:
    """The ROS package that holds a folder, if any."""
    near = Path(os.path.normpath(near))
    return next(filter(None, map(_package_in, (near, *near.parents))), {})


def packages_beside(near: Path) -> dict[str, Path]:
    """Those next to the package that holds a folder, unless they are installed. Makers often
    spread a description over several packages of one repository."""
    return {
        name: folder
        for own in own_package(near).values()
        for sibling in sorted(own.parent.glob('*'))
        for name, folder in _package_in(sibling).items()
        if not any(Path(x, 'share', name).is_dir() for x in search_path('AMENT_PREFIX_PATH'))
    }


def _package_in(folder: Path) -> dict[str, Path]:
    try:
        manifest = parse_xml(read_bytes(folder / 'package.xml'))
    except ConfigurationError:
        return {}
    return {manifest.findtext('name', '').strip(): folder}


def _xacro_problem(said: str) -> ConfigurationError:
    """The cause and the remedy, from the error output of xacro."""
    if match := re.search(r"package '([^']+)' not found", said):
        return MissingForXacroError(
            f'xacro needs the package {match[1]}; source its workspace, or name its folder in '
            f'`packages` (for a draft: --package {match[1]}=FOLDER)'
        )
    if match := re.search(r'Undefined substitution argument (\S+)', said):
        return MissingForXacroError(
            f'xacro needs the argument {match[1]}; give it in `xacro_args` (for a draft: '
            f'--xacro-arg {match[1]}=VALUE)'
        )
    # Warnings come before the cause, and the chain of includes and macros after it.
    lines = (x for x in said.splitlines() if not x.startswith(('included from', 'instantiated')))
    cause = ' '.join(' '.join(lines).split())[-600:]
    return ConfigurationError(
        f'xacro fails: {cause}; correct the description, its `xacro_args` or its `packages`'
    )


def search_path(variable: str) -> list[str]:
    return [str(user_path(one)) for one in os.environ.get(variable, '').split(os.pathsep) if one]
