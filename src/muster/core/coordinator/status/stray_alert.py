# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The alert about loads that lie where no task meant them to be."""

from __future__ import annotations

from muster.core.alerts import Cause, Facts, Subject, cause_of
from muster.core.coordinator.base.effects import Warn
from muster.core.ledger.loads.history import unattended
from muster.core.ledger.state import LedgerState
from muster.core.ledger.task import Task
from muster.core.loads import HANDLING, IN_HANDS, PICK, LoadEvent, in_words
from muster.core.remedies import Remedy, remedy_for
from muster.core.stations import steps_of
from muster.core.stops.table import NO_STOPS
from muster.core.types import Cargo, TaskState

OVER = 'no load is astray, or another robot leads'
ENDED_S = 15.0
"""[s] for a robot to set the load of an ended task down, and for a clean-up to fetch it."""
WAITING_S = 90.0
"""[s] for which a load may wait to be taken up by the next attempt of its task."""


class StrayAlert:
    """Raises the alert while its robot leads the team."""

    def __init__(self) -> None:
        self.state = Warn('stray_load', False, OVER)
        self._since: dict[Cargo, float] = {}

    def look(self, ledger: LedgerState | None, now: float) -> tuple[Warn, ...]:
        """Return the change of the alert, if any. A robot that does not lead passes no ledger."""
        found = (
            [x for x in unattended(ledger) if not _has_arrived(*x)] if ledger is not None else []
        )
        self._since = {report: self._since.get(report, now) for _, report in found}
        stops = (ledger.duty.stops if ledger is not None else None) or NO_STOPS
        causes = (
            _held(task, report)
            if report.event in IN_HANDS and stops.holds(report.robot)
            else _cause(task, report)
            for task, report in found
            if report.event == LoadEvent.MISSING
            or now - self._since[report] >= (ENDED_S if task.state.is_final else WAITING_S)
        )
        undecided = (Subject('load', report.name) for _, report in found)
        before, self.state = (
            self.state,
            Warn.about('stray_load', causes, OVER, undecided=undecided),
        )
        return (self.state,) if self.state.text != before.text else ()


def _has_arrived(task: Task, report: Cargo) -> bool:
    """An interrupted attempt has left the load at its destination, and the next found it there."""
    if task.state is not TaskState.DONE or report.event != LoadEvent.LEFT:
        return False
    deliveries = (x for x in steps_of(task.spec) if x.kind in HANDLING and x.kind != PICK)
    goals = {stop.place for one in deliveries for stop in one.stops[-1:] if stop.place}
    # The report may name no place for a load on a vehicle, or one for two with an end there.
    return report.place in goals or bool(task.hand_over) or task.spec.robots_needed > 1


def _held(task: Task, report: Cargo) -> Cause:
    """A stopped robot keeps its hands closed, so nobody can fetch its load."""
    robot = report.robot
    return cause_of(
        Subject('load', report.name),
        f'{report.name} of {task.id} was last in the hands of {robot}, which is stopped',
        f'run `muster estop {robot} --release`',
        remedy_for('release_estop', robot),
        where=report.at,
        facts=Facts(robot=robot, near=report.place),
    )


def _cause(task: Task, report: Cargo) -> Cause:
    name = report.name
    verb = f'was last carried by {report.robot} near' if report.event in IN_HANDS else 'lies at'
    if report.event == LoadEvent.MISSING:
        verb = f'was not found by {report.robot} near'
    state = f'is {task.state.name}' if task.state.is_final else 'has not recovered it'
    what = f'{name} {verb} {in_words(report)}, and {task.id} {state}'
    advice = (
        'submit a delivery that names it, or move it and run `muster load found` or '
        '`muster load removed`'
    )
    remedy = Remedy(f'I have taken {name} away', 'remove_load', {'name': name})
    is_unseen = report.event in (*IN_HANDS, LoadEvent.MISSING)
    facts = Facts(robot=report.robot if is_unseen else '', near=report.place)
    remedies = (remedy,) if task.state.is_final else ()
    return cause_of(Subject('load', name), what, advice, *remedies, where=report.at, facts=facts)
