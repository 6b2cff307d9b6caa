# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Applies the checks of I15 and I16 to teams and sites that the shift generator has not drawn.

These may use features whose waits and alerts the checks cannot verify. So stated causes and alerts
are believed here, and only plain tasks are judged. `Checks.unchecked` says so.
"""

from __future__ import annotations

from collections import Counter
from functools import partial

from msgspec.structs import asdict

from muster.client.jobs.alerts import active_alerts
from muster.core.coordinator.base.effects import Effect, Warn
from muster.core.ledger.task import Task
from muster.core.operations.table import operation_of
from muster.core.types import Request, RobotId
from muster.runtime.files.scenario_file import Stage
from muster.scenarios.play.rehearsal import Rehearsal, RehearsalResult
from muster.scenarios.shifts.checks.causes import Causes, words_of
from muster.scenarios.shifts.checks.neglect import Neglect
from muster.scenarios.shifts.checks.silence import RobotsDown
from muster.scenarios.shifts.checks.truth import PERIOD_S, Truth
from muster.scenarios.shifts.orders import CrewRecord
from muster.scenarios.virtual.observer import VirtualObserver
from muster.simulation.referees.checker import Checker

PARTLY = {
    'I15': 'for missions, and for tasks with stations, quantities, deadlines or a take-back',
    'I16': 'apart from the alerts about robots that are down',
}


class ProgressChecker(Checker):
    """Attaches itself to a rehearsal that has not begun."""

    def __init__(self, rehearsal: Rehearsal, stage: Stage) -> None:
        run = rehearsal.team_run
        super().__init__(run, partial(run.checks.report, 'I16'))
        self._checks, self._crew = run.checks, CrewRecord(run)
        self._crew.taken_from = {name: [] for name in run.robots}  # A test may move any robot.
        self._observer = rehearsal.link.observer if rehearsal.link else VirtualObserver(run)
        if rehearsal.link is None:
            run.shared.on_published = self._published
        self._truth = truth = Truth(run, self._crew)
        truth.exemptions = Counter()
        self._neglect = Neglect(truth, Causes(truth), self._states_cause)
        self._down = RobotsDown(truth, self._is_shown)
        self._unchecked = run.checks.unchecked
        self._unchecked |= PARTLY
        if stage.team.costs or 'allocator' in stage.team.allocation.model_fields_set:
            self._unchecked['I15'] = 'with custom costs or another allocator'
        if 'progress' in stage.team.model_fields_set:
            self._unchecked |= dict.fromkeys(PARTLY, 'with a changed recovery table')
        run.checks.attach(self)
        run.agenda.after(PERIOD_S, self._look)

    def requested(self, request: Request) -> None:
        operation = operation_of(request).name
        self._crew.orders.note(operation, asdict(request), is_accepted=False)
        if operation == 'apply_site':
            self._unchecked['I15'] = 'after a site change'
        elif operation == 'shutdown':
            self._unchecked |= dict.fromkeys(PARTLY, 'after a shutdown')

    def _published(self, robot: RobotId, effect: Effect) -> None:
        if isinstance(effect, Warn):
            self._observer.hear(robot, effect)

    def _look(self) -> None:
        self._run.agenda.after(PERIOD_S, self._look)
        self._truth.update()
        has = self._crew.orders.has
        gone = [name for name in self._bodies if has('leave', name) or has('clear_floor', name)]
        checks = {'I15': self._neglect.check(self._is_plain), 'I16': self._down.check(gone)}
        for invariant, findings in checks.items():
            for one in findings if self._unchecked[invariant] == PARTLY[invariant] else ():
                self._checks.report(invariant, one.subject, one.text)

    def _is_plain(self, task: Task) -> bool:
        spec, config = task.spec, next(iter(self._run.robots.values())).config
        stations, skill = self._truth.ledger.stations, config.skills.get(spec.kind)
        places = {'', *self._truth.world.places} - stations.keys()
        has_needs = skill is None or skill.needs or spec.quantities or spec.roles or spec.energy_j
        has_rules = spec.steps or spec.deadline_s or spec.starts_with or task.avoid
        return not (has_needs or has_rules) and all(one.place in places for one in spec.stops)

    def _states_cause(self, name: RobotId) -> bool:
        robot = self._run.robots[name]
        host = robot.host if self._truth.tasks else None
        return host is not None and host.robot_view(robot.now()).wait is not None

    def _is_shown(self, name: RobotId) -> bool:
        self._observer.end_orphaned_alerts()
        if any(name in words_of(one.detail) for one in self._observer.alerts.values()):
            return True
        self._observer.look()
        return any(one.subject == name for one in active_alerts(self._observer))


def rehearse_with_progress(job: tuple[Stage, int]) -> RehearsalResult:
    """Play a scenario with a seed, under all checkers."""
    rehearsal = Rehearsal(*job)
    ProgressChecker(rehearsal, job[0])
    return rehearsal.run()
