# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Build results that all clones and installations of one user share, stored by digest.

An entry appears whole or not at all, and ZIP checksums reveal later damage. The cache only saves
time: whatever cannot be read is built again, and whatever cannot be written is left out.
"""

from __future__ import annotations

import contextlib
import hashlib
import os
import platform
import sys
import sysconfig
import tempfile
import zipfile
from collections.abc import Mapping
from pathlib import Path

from bootstrap.clone import Clone
from bootstrap.command import Runner

KEPT_ENTRIES = 8
"""For each stage. The least recently used ones are removed."""


def folder() -> Path:
    return Path(os.environ.get('XDG_CACHE_HOME') or Path.home() / '.cache', 'muster')


def installed_versions(clone: Clone, *patterns: str) -> str:
    """The names and versions of the environment's packages that match a pattern."""
    records = (f'lib/python3.*/site-packages/{pattern}-*.dist-info' for pattern in patterns)
    return ' '.join(sorted(path.name for one in records for path in clone.environment.glob(one)))


class Entry:
    """The files that a stage builds from the given inputs, with this Python on this platform."""

    def __init__(self, stage: str, *inputs: str) -> None:
        host = (sys.base_prefix, sys.version, sysconfig.get_platform(), *platform.libc_ver())
        digest = hashlib.sha256(repr((host, inputs)).encode()).hexdigest()
        self.path = folder() / 'builds' / stage / f'{digest}.zip'

    def load(self, runner: Runner) -> dict[str, bytes]:
        """The contents by relative path, or nothing if the entry is missing or damaged."""
        try:
            with zipfile.ZipFile(self.path) as archive:
                files = {name: archive.read(name) for name in archive.namelist()}
                if archive.comment != str(len(files)).encode():
                    raise zipfile.BadZipFile('files are missing')
        except Exception as error:  # zipfile reports damage with many types of exception.
            runner.note(f'No cached build can be used: {error}')
            return {}
        with contextlib.suppress(OSError):
            os.utime(self.path)
        runner.note(f'Using the cached build {self.path}')
        return files

    def store(self, files: Mapping[str, bytes], runner: Runner) -> None:
        entries = self.path.parent
        try:
            entries.mkdir(parents=True, exist_ok=True)
            descriptor, new = tempfile.mkstemp(dir=entries)
            os.close(descriptor)
            with zipfile.ZipFile(new, 'w', zipfile.ZIP_DEFLATED, compresslevel=1) as archive:
                archive.comment = str(len(files)).encode()
                for name, content in files.items():
                    archive.writestr(name, content)
            Path(new).replace(self.path)
            for old in sorted(entries.iterdir(), key=os.path.getmtime)[:-KEPT_ENTRIES]:
                old.unlink()
        except OSError as error:
            runner.note(f'The build cannot be cached: {error}')


def read_files(root: Path, pattern: str) -> dict[str, bytes]:
    paths = filter(Path.is_file, root.rglob(pattern))
    return {str(path.relative_to(root)): path.read_bytes() for path in paths}


def write_files(root: Path, files: Mapping[str, bytes]) -> None:
    """Replace files instead of overwriting them, since a running program may have them mapped."""
    for name, content in files.items():
        new = root / f'{name}.new'
        new.parent.mkdir(parents=True, exist_ok=True)
        new.write_bytes(content)
        new.replace(root / name)
