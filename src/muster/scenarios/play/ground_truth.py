# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Adds what the simulator has recorded to a run's events, so that those suffice to judge it."""

from __future__ import annotations

from contextlib import suppress
from importlib.metadata import entry_points
from pathlib import Path
from typing import Any

import msgspec

from muster.core.allocation.mission_profile import kinds_of
from muster.core.floor.people import PeopleConfig
from muster.core.loads import HANDLING
from muster.core.types import ConfigurationError
from muster.dashboard.recorder import Recorder
from muster.execution.skills import ENTRY_POINT_GROUP, skill_entries
from muster.invariants.commands import measure_commands
from muster.invariants.deliveries import DeliveryLog
from muster.invariants.record import (
    COMMANDS_MEASURED,
    DELIVERIES_JUDGED,
    ENCOUNTERS_JUDGED,
    OFFLINE_MOTION_JUDGED,
    RADIO_CHANGED,
    SEPARATION_MEASURED,
)
from muster.invariants.separation import Separation, measure_separation
from muster.models.serving.ladder_file import camera_ladders
from muster.runtime.files.scenario_file import Scenario
from muster.runtime.files.team_file import Team
from muster.runtime.files.world_file import World
from muster.scenarios.play.encounters import judge_encounters
from muster.scenarios.play.offline_motion import judge_offline_motion
from muster.scenarios.runs.team_run import TeamRun
from muster.simulation.coverage import marks_of


def note_ground_truth(recorder: Recorder, team: Team, film: Path | None) -> None:
    """Record how near the bodies came (I9), and when commands reached them (I1)."""
    radii = {robot.name: team.body_of(robot).radius_m for robot in team.robots}
    try:
        separation, problem = measure_separation(*read_film('true_positions', film), radii), ''
    except ConfigurationError as error:
        separation, problem = Separation(), str(error)
    recorder.note(SEPARATION_MEASURED, detail=problem, data=msgspec.to_builtins(separation))
    timeout_s = team.coordination.command_timeout_s
    try:
        commands = measure_commands(*read_film('command_ages', film), timeout_s)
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
            frames = read_film('true_positions', film), read_film('command_ages', film)[2]
            verdict = judge_offline_motion(changes, *frames, marks, retreat_m, rate)
            recorder.note(OFFLINE_MOTION_JUDGED, data=msgspec.to_builtins(verdict))


def note_encounters(
    recorder: Recorder, team: Team, team_file: Path, world: World, film: Path | None
) -> None:
    """Record whether robots have kept from people (I22).

    Left out are sites with several levels, and robots that find people with a camera ladder.
    """
    if team.people is None or not world.people or len(world.levels) > 1:
        return
    bodies = {
        robot.name: team.body_of(robot)
        for robot in team.robots
        for ladders in [camera_ladders(team.ladders_of(robot), team_file.parent)]
        if not any(one.camera and one.camera.neighbours for one in ladders)
    }
    with suppress(ConfigurationError):  # The verdict on I9 reports an unreadable film.
        frames = read_film('true_positions', film, with_people=True, with_states=True)
        config = PeopleConfig(**team.people.model_dump())
        verdict = judge_encounters(
            frames, read_film('command_ages', film)[2], world, bodies, config
        )
        if verdict.checked:
            recorder.note(ENCOUNTERS_JUDGED, data=msgspec.to_builtins(verdict))


def note_deliveries(run: TeamRun, world: World, scenario: Scenario, log: DeliveryLog) -> None:
    """Record whether the loads of done tasks have arrived (I17).

    Left out are vehicles and users' skills, which need not move the simulated loads; tasks that a
    person has helped with; and runs in which the places may have moved.
    """
    team, installed = run.plan.team, skill_entries(ENTRY_POINT_GROUP)
    unchecked = {kind for kind, one in installed.items() if not one.value.startswith('muster.')}
    unchecked |= {kind for kind, one in team.skills.items() if one.is_declared}
    unchecked -= {kind for kind, one in team.skills.items() if one.ros and one.ros.manages_loads}
    helped = {one.task_id for one in run.recorder.history if one.kind == 'help_answered'}
    tasks = [
        task
        for task in run.observer.tasks
        if not unchecked.intersection(HANDLING, kinds_of(task.spec))
        and task.id not in helped
        and all(task.robot != vehicle.name for vehicle in team.vehicles)
    ]
    places = {name: world.pose_of(name) for name in world.places}
    verdict = log.judge(tasks, places, scenario.handling.recognises_loads)
    if verdict.checked and all(one.operation != 'apply_site' for one in scenario.requests):
        run.recorder.note(DELIVERIES_JUDGED, data=msgspec.to_builtins(verdict))


def read_film(what: str, film: Path | None, **options: bool) -> tuple[Any, Any, Any]:
    """Return the robots, the times and the values that one of the simulator's readers gives."""
    for reader in entry_points(group='muster.simulator', name=what):
        robots, times, values = reader.load()(film, **options)
        return robots, times, values
    raise ConfigurationError('muster_sim cannot read its film; install it again')
