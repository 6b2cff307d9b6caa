# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Records what the camera ladders of a simulated team deliver, and has their robots judged."""

from __future__ import annotations

from contextlib import suppress
from functools import partial

import msgspec
from diagnostic_msgs.msg import DiagnosticStatus

from muster.core.types import ConfigurationError
from muster.invariants.camera_walk import CameraResult, CameraTerms, judge_walk
from muster.invariants.record import CAMERA_JUDGED, CAMERA_RESULT
from muster.models.serving.ladder_file import camera_ladders
from muster.ros.base import names, qos
from muster.scenarios.play.ground_truth import read_film
from muster.scenarios.runs.team_run import TeamRun


class CameraRecorder:
    """Listens from its creation until the run ends."""

    def __init__(self, run: TeamRun) -> None:
        self._run, team = run, run.plan.team
        self._terms = [
            CameraTerms(
                robot.name,
                file.ladder,
                rungs=tuple(one.name for one in file.rungs),
                blind_rungs=frozenset(one.name for one in file.rungs if file.is_blind(one)),
                max_age_s=file.max_age_s,
                guards=bool(file.camera and file.camera.neighbours),
                radius_m=team.body_of(robot).radius_m,
                reaction_s=team.body.reaction_s,
                deceleration=team.body.deceleration,
            )
            for robot in team.robots
            for file in camera_ladders(team.ladders_of(robot), run.plan.team_file.parent)
        ]
        for one in self._terms:
            topic, hear = f'/{one.robot}/{names.LADDERS}', partial(self._hear, one)
            run.session.node.create_subscription(DiagnosticStatus, topic, hear, qos.DIAGNOSTICS)

    def judge(self) -> None:
        """Record how each robot has truly moved."""
        if not self._terms:
            return
        recorder, film = self._run.recorder, self._run.plan.simulator.film
        with suppress(ConfigurationError):  # The verdict on I9 reports an unreadable film.
            robots, times, positions = read_film('true_positions', film, with_people=True)
            people = positions[:, len(robots) :]
            for one in self._terms:
                track = positions[:, robots.index(one.robot)]
                walk = judge_walk(recorder.history, one, times, track, people)
                recorder.note(CAMERA_JUDGED, subject=one.robot, data=msgspec.to_builtins(walk))

    def _hear(self, terms: CameraTerms, status: DiagnosticStatus) -> None:
        told = {one.key: one.value for one in status.values}
        if status.name == terms.ladder and 'age_s' in told:
            result = CameraResult(
                ladder=status.name,
                rung=told['delivered'],
                lender='' if told['delivered_by'] == terms.robot else told['delivered_by'],
                age_s=float(told['age_s']),
                speed_factor=float(told.get('speed_factor', 1.0)),
            )
            data = msgspec.to_builtins(result)
            self._run.recorder.note(CAMERA_RESULT, subject=terms.robot, data=data)
