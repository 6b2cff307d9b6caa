# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Adds what the simulator has recorded to a run's events, so that those suffice to judge it."""

from __future__ import annotations

from importlib.metadata import entry_points
from pathlib import Path
from typing import Any

import msgspec

from muster.core.types import ConfigurationError
from muster.dashboard.recorder import Recorder
from muster.invariants.commands import measure_commands
from muster.invariants.record import COMMANDS_MEASURED, SEPARATION_MEASURED
from muster.invariants.separation import Separation, measure_separation
from muster.runtime.files.team_file import Team


def note_ground_truth(recorder: Recorder, team: Team, film: Path | None) -> None:
    """Record how near the bodies came (I9), and when commands reached them (I1)."""
    radii = {robot.name: team.body_of(robot).radius_m for robot in team.robots}
    try:
        separation, problem = measure_separation(*_read('true_positions', film), radii), ''
    except ConfigurationError as error:
        separation, problem = Separation(), str(error)
    recorder.note(SEPARATION_MEASURED, detail=problem, data=msgspec.to_builtins(separation))
    timeout_s = team.coordination.command_timeout_s
    try:
        commands = measure_commands(*_read('command_ages', film), timeout_s)
        recorder.note(COMMANDS_MEASURED, data=msgspec.to_builtins(commands))
    except ConfigurationError as error:
        recorder.note(COMMANDS_MEASURED, detail=str(error))


def _read(what: str, film: Path | None) -> tuple[Any, Any, Any]:
    for reader in entry_points(group='muster.simulator', name=what):
        robots, times, values = reader.load()(film)
        return robots, times, values
    raise ConfigurationError('muster_sim cannot read its film; install it again')
