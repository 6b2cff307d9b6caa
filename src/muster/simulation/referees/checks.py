# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The table of checkers that every run of a configured team gets.

These checkers are newer than some users' tests and scenarios. A violation therefore ends only a
strict run. Any other run goes on, and keeps it as a warning.

A run leaves out these invariants.

- I7, I12, I13: Always.
- I4, I10: In a run with a client, until 120 s after the last fault or order. A client may close
  the only lane, so give each wait a timeout.
- I15: With a custom cost or another allocator, which may hold tasks back.
- I16: For the progress and the waits of your own skills, the stock of stations, and some alerts,
  such as `cost_failed`.
- I15, I16: For waiting tasks behind the oldest 16, and if the team file sets `progress`, except in
  a shift.
- I22: Unless the team file has `people`. The separation of an area, once the site has changed.
"""

from __future__ import annotations

import os
from collections.abc import Callable, Mapping, Sequence
from functools import partial

from muster.core.ledger.ledger import Ledger
from muster.core.types import Request, RobotId
from muster.execution.skills import SkillStep
from muster.simulation.bodies.kinematic import KinematicBody
from muster.simulation.referees.checker import Checker, Report, Run, bodies_of
from muster.simulation.referees.deliveries import DeliveryChecker
from muster.simulation.referees.machines import MachineChecker
from muster.simulation.referees.people import PeopleChecker
from muster.simulation.referees.places import PlaceChecker
from muster.simulation.referees.referee import InvariantViolationError
from muster.simulation.referees.rules import RuleChecker
from muster.simulation.referees.stops import StopChecker

STRICT_VARIABLE = 'MUSTER_STRICT'
"""With the value 1, this environment variable makes runs strict."""
CHECKERS: Mapping[str, Callable[[Run, Report], Checker]] = {
    'I17': DeliveryChecker,
    'I19': StopChecker,
    'I20': PlaceChecker,
    'I21': MachineChecker,
    'I22': PeopleChecker,
    'rules': RuleChecker,
}


class Checks:
    """Passes the facts of one run to its checkers, and collects what they find."""

    def __init__(self, run: Run) -> None:
        self.is_strict = os.environ.get(STRICT_VARIABLE) == '1'
        self.unchecked = dict.fromkeys(('I7', 'I12', 'I13', 'I15', 'I16'), '')
        """By invariant, the part that is not checked. Whoever attaches a checker corrects it."""
        self._run = run
        self._found: dict[tuple[str, str], str] = {}
        self._checkers = [
            build(run, partial(self.report, name)) for name, build in CHECKERS.items()
        ]
        self.deliveries = next(x for x in self._checkers if isinstance(x, DeliveryChecker))
        self.places = next(one for one in self._checkers if isinstance(one, PlaceChecker))
        self.rules = next(one for one in self._checkers if isinstance(one, RuleChecker))
        self.people = next(one for one in self._checkers if isinstance(one, PeopleChecker))
        if self.people.config is None:
            self.unchecked['I22'] = ''
        run.shared.on_request = self._requested
        for body in bodies_of(run).values():
            body.watch.on_step = partial(self._skill_stepped, body)
            body.watch.on_end = partial(self._work_ended, body)

    @property
    def warnings(self) -> tuple[str, ...]:
        """The violations so far: the first of each invariant for each subject."""
        return tuple(self._found.values())

    @property
    def omissions(self) -> tuple[str, ...]:
        """What this run does not check, in words."""
        return tuple(f'{name} {part}'.strip() for name, part in self.unchecked.items())

    def attach(self, checker: Checker) -> None:
        """Add a checker that needs more than the run has, such as the view of a client."""
        self._checkers.append(checker)

    def report(self, invariant: str, subject: str, text: str) -> None:
        """Raise a violation if the run is strict, or else keep it."""
        error = InvariantViolationError(invariant, self._run.agenda.now, text)
        if self.is_strict:
            raise error
        if (invariant, subject) not in self._found:
            self._found[invariant, subject] = str(error)
            self._run.shared.note(f'warning: {error}')

    def committed(self, ledger: Ledger) -> None:
        for checker in self._checkers:
            checker.committed(ledger)

    def stop_sent(self, robots: Sequence[RobotId], is_stopped: bool) -> None:
        for checker in self._checkers:
            checker.stop_sent(robots, is_stopped)

    def _requested(self, request: Request) -> None:
        for checker in self._checkers:
            checker.requested(request)

    def _skill_stepped(self, body: KinematicBody, step: SkillStep) -> None:
        if (work := body.work) is not None:
            for checker in self._checkers:
                checker.skill_stepped(body, work, step)

    def _work_ended(self, body: KinematicBody, last: SkillStep) -> None:
        if (work := body.work) is not None:
            for checker in self._checkers:
                checker.work_ended(body, work, last)
