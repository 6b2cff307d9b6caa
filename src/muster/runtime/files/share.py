# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Where muster's own files (config, launch) are: in a checkout, or installed under
share/muster."""

from __future__ import annotations

import os
from pathlib import Path

from muster.core.types import ConfigurationError
from muster.runtime.files.text_file import decode, read_bytes
from muster.runtime.files.yaml_document import parse_yaml
from muster.runtime.paths import path_beside, user_path


def share_folder() -> Path:
    """The folder that holds `config/` and `launch/`.

    A source checkout wins (editable installs and `colcon build --symlink-install`); otherwise the
    prefix that this file is installed in, and then those of `AMENT_PREFIX_PATH`.
    """
    checkout = Path(__file__).resolve().parents[4]
    if (checkout / 'config').is_dir() and (checkout / 'package.xml').is_file():
        return checkout
    own = map(str, Path(__file__).resolve().parents[3:8])
    prefixes = [*own, *os.environ.get('AMENT_PREFIX_PATH', '').split(os.pathsep)]
    for prefix in filter(None, prefixes):
        installed = Path(prefix) / 'share' / 'muster'
        if (installed / 'config').is_dir():
            return installed
    raise ConfigurationError(
        "muster's config folder was not found: source the workspace's setup file "
        '(`. install/setup.bash`), or run from a checkout'
    )


def is_file(path: Path) -> bool:
    """Whether there is one. `Path.is_file` raises where a name is longer than names can be."""
    return os.path.isfile(path)  # noqa: PTH113


def _is_world(path: Path) -> bool:
    try:
        return is_file(path) and 'places' in parse_yaml(decode(read_bytes(path), str(path))).value
    except (ConfigurationError, TypeError):
        return True  # Its reader says what is wrong with it.


def find_config(name: str, kind: str, beside: Path | None = None) -> Path:
    """The file meant by `name`: a path (absolute, or relative to `beside` or the working folder),
    or the bare name of one that ships in `config/<kind>/`. A path never means a shipped file, and
    a world beside the team file wins over a shipped one of the same name.

    Raises
    ------
    ConfigurationError
        if there is none; the message lists those that ship with muster.
    """
    candidates = [user_path(name)]
    if beside is not None:
        candidates.insert(0, path_beside(beside, name))
    shipped = share_folder() / 'config' / kind
    if not name.endswith('.yaml') and os.sep not in name:
        # A team file often has the name of its world.
        if kind == 'worlds' and beside is not None and _is_world(beside / f'{name}.yaml'):
            candidates.append(beside / f'{name}.yaml')
        candidates += [shipped / name, shipped / f'{name}.yaml']
    for candidate in candidates:
        if is_file(candidate):
            return candidate.resolve()
    names = ', '.join(sorted(path.stem for path in shipped.glob('*.yaml'))) or 'none'
    raise ConfigurationError(f'{kind}: no file {name!r}; shipped with muster: {names}')
