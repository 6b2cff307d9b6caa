# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps the last hour of a team's traffic in a file, for the next server or connection."""

from __future__ import annotations

import contextlib
import math
import time
from pathlib import Path

import msgspec

from muster.client.team_state import TeamState
from muster.dashboard.traffic.meter import Measured, TrafficMeter
from muster.runtime.whole_file import replace_file

SAVE_S = 5.0


class _Saved(msgspec.Struct):
    at: float
    """[s] since 1970."""
    position: tuple[int, int]
    """The term and the commit index of the team's ledger. One that is behind is another team's."""
    measured: Measured


class TrafficFile:
    """Serves one connection. The figures are no record, so a file that fails is left aside."""

    def __init__(self, folder: Path, domain: str) -> None:
        self._folder, self._domain = folder, domain
        self._meter: TrafficMeter | None = None
        self._saved_at = -math.inf

    def follow(self, state: TeamState, meter: TrafficMeter, is_last: bool = False) -> None:
        """Give a new meter what is saved, and save it now and then."""
        if (team := state.team) is None or not (state.is_led or meter is self._meter):
            return
        path = self._folder / f'traffic_{self._domain}_{team.team.encode().hex()[:100]}.json'
        with contextlib.suppress(OSError, msgspec.DecodeError):
            if meter is not self._meter:
                self._meter = meter
                saved = msgspec.json.decode(path.read_bytes(), type=_Saved)
                if saved.position[0] <= team.term and saved.position[1] <= team.commit_index:
                    meter.go_on_from(saved.measured, time.time() - saved.at)
            elif is_last or (state.is_led and state.clock() - self._saved_at >= SAVE_S):
                self._saved_at = state.clock()
                saved = _Saved(time.time(), (team.term, team.commit_index), meter.measured())
                replace_file(path, msgspec.json.encode(saved))
