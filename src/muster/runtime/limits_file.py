# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps the restrictions that other nodes have put on a robot, so that a restart lifts none."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path

import msgspec

from muster.core import formats
from muster.core.health.handicaps import Handicap
from muster.core.types import UNREADABLE
from muster.runtime.whole_file import replace_file

NAME = 'limits.json'


class _Content(msgspec.Struct):
    sources: dict[str, Handicap]
    format_version: int = formats.LIMITS.version


class LimitsFile:
    """In one robot's data folder. It exists only while there is a restriction."""

    def __init__(self, folder: Path) -> None:
        self._path = folder / NAME
        self._saved: dict[str, Handicap] = {}

    def load(self) -> dict[str, Handicap]:
        """The restrictions by source. A file that cannot be read makes the robot stand."""
        try:
            data = self._path.read_bytes()
            formats.LIMITS.check(formats.version_of(data), self._path)
            self._saved = msgspec.json.decode(data, type=_Content).sources
        except (FileNotFoundError, NotADirectoryError):
            self._saved = {}
        except (OSError, *UNREADABLE):
            reason = f'it was restricted before its restart, and {self._path} cannot be read'
            self._saved = {NAME: Handicap(0.0, reason=reason)}
        return dict(self._saved)

    def save(self, sources: Mapping[str, Handicap]) -> None:
        """Write them if they have changed; raises OSError. It does not wait for the disk, because
        the caller's thread commands the body."""
        if sources == self._saved:
            return
        if sources:
            data = msgspec.json.encode(_Content(dict(sources)))
            replace_file(self._path, data, is_durable=False)
        else:
            self._path.unlink(missing_ok=True)
        self._saved = dict(sources)
