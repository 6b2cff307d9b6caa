# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Files that a robot model names: beside it, or inside an installed Python package."""

from __future__ import annotations

import os
import re
from dataclasses import dataclass
from importlib.util import find_spec
from pathlib import Path

from muster.core.types import ConfigurationError
from muster.runtime.paths import path_beside

IN_PYTHON_PACKAGE = re.compile(r'([A-Za-z_]\w*):(?!//)(.+)')


@dataclass(frozen=True)
class Asset:
    """A file inside an installed Python package, or any file if `package` is empty."""

    package: str
    path: str

    @classmethod
    def of(cls, name: str, folder: Path) -> Asset:
        """From `package:path`, or from a path that is relative to a folder."""
        if match := IN_PYTHON_PACKAGE.fullmatch(name):
            return cls(*match.groups())
        return cls('', str(path_beside(folder, name)))

    def locate(self) -> Path:
        """Its path on this machine. Raises ConfigurationError if it is not there."""
        if not self.package:
            if not os.path.isfile(self.path):  # noqa: PTH113 (raises for a name that is too long)
                raise ConfigurationError(f'there is no file {self.path}; correct the path')
            return Path(self.path)
        spec = find_spec(self.package)
        if spec is None or not spec.submodule_search_locations:
            raise ConfigurationError(
                f'the Python package {self.package!r} holds {self.path}, and is not installed; '
                'run `muster prepare`, or `make setup` in a checkout'
            )
        path = Path(spec.submodule_search_locations[0]) / self.path
        if not path.is_file():
            raise ConfigurationError(
                f'{path} is missing; correct the path, or install another version of '
                f'{self.package!r}, such as that of requirements/robots.txt'
            )
        return path
