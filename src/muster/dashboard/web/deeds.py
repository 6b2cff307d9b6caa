# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What was asked for through the page, by whom and when: a line of JSON for each, refusals too.

The team's own events tell of what the ledger does. This file also knows of emergency stops, of
failures that were injected, and of those who tried. Whoever reaches the port can try as often as
they like, so refusals have a file of their own: however many there are, what was done stays.
"""

from __future__ import annotations

import logging
import time
from collections.abc import Callable
from logging.handlers import RotatingFileHandler
from pathlib import Path
from typing import Any

import msgspec
from aiohttp import web

from muster.client.wire import PREFIX
from muster.dashboard.web.visitor import VISITOR

SIZE_BYTES = 2_000_000
FILES = 5


class Deed(msgspec.Struct, frozen=True, omit_defaults=True):
    """One line of the file."""

    at: float
    """[s] since the epoch."""
    who: str
    """Empty: had not signed in."""
    address: str
    """Of the computer that it came from."""
    kind: str
    """What was asked for: the last part of the address that it was sent to."""
    wanted: Any
    refusal: str = ''


class Deeds:
    """Writes them down.

    Parameters
    ----------
    done, refused : the newest files of both; older ones end in .1, .2 and so on. None: written
        nowhere.
    clock : [s] since the epoch.
    """

    def __init__(
        self, done: Path | None, refused: Path | None, clock: Callable[[], float] = time.time
    ) -> None:
        self._clock = clock
        self._done, self._refused = _log(done), _log(refused)

    def note(self, request: web.Request, wanted: Any, refusal: str) -> None:
        """Somebody asked for something, and was refused if `refusal` says why."""
        deed = Deed(
            at=round(self._clock(), 3),
            who=request[VISITOR].name,
            address=request.remote or '',
            kind=request.path.removeprefix(PREFIX).strip('/'),
            wanted=wanted,
            refusal=refusal,
        )
        log = self._refused if refusal else self._done
        try:
            line = msgspec.json.encode(deed)
        except RecursionError:
            line = msgspec.json.encode(msgspec.structs.replace(deed, wanted='(nested too deeply)'))
        log.info(line.decode())


def _log(path: Path | None) -> logging.Logger:
    log = logging.Logger('deeds')
    if path is not None:
        log.addHandler(
            RotatingFileHandler(path, maxBytes=SIZE_BYTES, backupCount=FILES - 1, delay=True)
        )
    return log
