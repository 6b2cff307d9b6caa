# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Adds what the simulator has recorded to a run's events, so that those suffice to judge it."""

from __future__ import annotations

from contextlib import suppress
from importlib.metadata import entry_points
from pathlib import Path
from typing import Any

import msgspec

from muster.core.types import ConfigurationError
from muster.dashboard.recorder import Recorder
from muster.invariants.commands import measure_commands
from muster.invariants.record import (
    COMMANDS_MEASURED,
    OFFLINE_MOTION_JUDGED,
    RADIO_CHANGED,
    SEPARATION_MEASURED,
)
from muster.invariants.separation import Separation, measure_separation
from muster.runtime.files.team_file import Team
from muster.runtime.files.world_file import World
from muster.scenarios.play.offline_motion import judge_offline_motion
from muster.simulation.coverage import marks_of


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
        commands = msgspec.structs.replace(commands, may_retreat=team.coordination.retreat_m > 0)
        recorder.note(COMMANDS_MEASURED, data=msgspec.to_builtins(commands))
    except ConfigurationError as error:
        recorder.note(COMMANDS_MEASURED, detail=str(error))


def note_offline_motion(
    recorder: Recorder, team: Team, world: World, film: Path | None, rate: float
) -> None:
    """Record whether retreats and crossings kept their bounds, if the files ask for any."""
    changes = [one for one in recorder.history if one.kind == RADIO_CHANGED]
    marks, retreat_m = marks_of(world), team.coordination.retreat_m
    if changes and (marks or retreat_m):
        with suppress(ConfigurationError):  # The verdict on I9 reports an unreadable film.
            frames = _read('true_positions', film), _read('command_ages', film)[2]
            verdict = judge_offline_motion(changes, *frames, marks, retreat_m, rate)
            recorder.note(OFFLINE_MOTION_JUDGED, data=msgspec.to_builtins(verdict))


def _read(what: str, film: Path | None) -> tuple[Any, Any, Any]:
    for reader in entry_points(group='muster.simulator', name=what):
        robots, times, values = reader.load()(film)
        return robots, times, values
    raise ConfigurationError('muster_sim cannot read its film; install it again')
