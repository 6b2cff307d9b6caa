# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reports what replaces a team's skills and models in virtual time, and what fails there."""

from __future__ import annotations

from collections.abc import Collection, Iterable

from msgspec.structs import replace

from muster.core.coordinator.base.effects import Report, StartTask
from muster.core.types import RobotId
from muster.dashboard.fallbacks import STAND_IN, Fallback, FallbackLog, of_attempt
from muster.execution.skills import SkillStep
from muster.runtime.files.scenario_file import Stage
from muster.runtime.files.team_file import SkillEntry, Team
from muster.simulation.referees.checker import bodies_of
from muster.simulation.simulated_run import SimulatedRun


def watch_fallbacks(run: SimulatedRun, team: Team, runnable: Collection[str]) -> FallbackLog:
    """A log that fills while the run is played. `runnable` are the kinds whose real skills run."""
    log, on_report, on_ended = FallbackLog(), run.shared.on_report, run.on_ended

    def reported(robot: RobotId, report: Report) -> None:
        log.hear(robot, report)
        on_report(robot, report)

    def ended(start: StartTask, last: SkillStep) -> None:
        kind = start.spec.kind
        if kind in team.skills and kind not in runnable:
            log.add(_stand_in(kind, team.skills[kind]))
        if fallback := of_attempt(kind, last.trouble, last.detail):
            for watch in (x.watch for x in bodies_of(run).values() if x.watch.failed_at):
                fallback = replace(fallback, cause=f'{fallback.cause} ({watch.failed_at})')
                watch.failed_at = ''
            log.add(fallback)
        on_ended(start, last)

    run.shared.on_report, run.on_ended = reported, ended
    return log


def with_missing_skills_as_defects(
    fallbacks: Iterable[Fallback], stage: Stage
) -> tuple[Fallback, ...]:
    """Mark the skills that were not installed, unless the scenario allows a stand-in for them."""
    needed = {kind for kind, entry in stage.team.skills.items() if not entry.is_declared}
    needed -= set(stage.scenario.stand_ins)
    remedy = 'install its package, or list the kind under `stand_ins`'
    return tuple(
        replace(one, cause=f'{one.cause}; {remedy}', is_defect=True)
        if one.kind == STAND_IN and one.name in needed
        else one
        for one in fallbacks
    )


def unused_models(team: Team) -> list[Fallback]:
    """The ladders, gaits and learners that a team file names, none of which run here."""
    names = {*team.ladders, *team.trains}
    for robot in team.robots:
        names.update(robot.ladders or (), filter(None, (robot.walks_by, robot.gait)))
    return [
        Fallback(STAND_IN, name, f'{name!r} had no effect: no models run in virtual time')
        for name in sorted(names)
    ]


def _stand_in(kind: str, skill: SkillEntry) -> Fallback:
    why = 'it is not installed'
    if skill.is_declared:
        why = f'no {"policy" if skill.policy else "ROS server"} runs in virtual time'
    cause = f'skill {kind!r} was replaced by a walk to its stops and a wait: {why}'
    return Fallback(STAND_IN, kind, cause)
