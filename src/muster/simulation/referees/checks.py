# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Builds the judges of one run from the table of invariants, and passes the facts to them."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial
from typing import TypeVar

from muster.core.coordinator.base.effects import StartTask
from muster.core.ledger.commands import Command
from muster.core.ledger.ledger import Ledger
from muster.core.types import GroupId, Request, RobotId
from muster.execution.skills import SkillStep
from muster.simulation.bodies.kinematic import KinematicBody
from muster.simulation.bodies.parcels import TrueMove
from muster.simulation.referees.checker import Checker, Run, bodies_of
from muster.simulation.referees.deliveries import DeliveryChecker
from muster.simulation.referees.judge import Judge
from muster.simulation.referees.people import PeopleChecker
from muster.simulation.referees.places import PlaceChecker
from muster.simulation.referees.referee import InvariantViolationError
from muster.simulation.referees.rules import RuleChecker
from muster.simulation.referees.stock import StockChecker
from muster.simulation.referees.table import FURTHER_RULES, INVARIANTS, Build, Invariant

Kind = TypeVar('Kind', bound=Judge)


class Checks:
    """Passes the facts of one run to its judges, and collects what they find."""

    def __init__(self, run: Run) -> None:
        self.unchecked = {
            row.name: part for row in INVARIANTS if (part := _left_out(row, run)) is not None
        }
        """By invariant, the part that is not checked; empty for all of it."""
        self._run = run
        self._judges: list[Judge] = []
        self._checkers: list[Checker] = []
        self._step_judges: list[Checker] = []
        """The few judges that need every step of a skill, which is the most frequent fact."""
        built: set[Build] = set()
        for row in (*INVARIANTS, *FURTHER_RULES):
            if row.judge is not None and row.judge not in built and _concerns(row, run):
                built.add(row.judge)
                if judge := row.judge(run, partial(self.report, row.name)):
                    self.attach(judge)
        self._subscribe(run)

    def _subscribe(self, run: Run) -> None:
        run.referee.on_began, run.referee.on_committed = self._began, self._agreed
        run.shared.on_request = self._requested
        run.terrain.parcels.on_moved = self._load_moved
        for body in bodies_of(run).values():
            body.watch.on_step = partial(self._skill_stepped, body)
            body.watch.on_end = partial(self._work_ended, body)

    def judge(self, kind: type[Kind]) -> Kind:
        """Return the run's judge of a class."""
        return next(one for one in self._judges if isinstance(one, kind))

    @property
    def deliveries(self) -> DeliveryChecker:
        return self.judge(DeliveryChecker)

    @property
    def places(self) -> PlaceChecker:
        return self.judge(PlaceChecker)

    @property
    def stock(self) -> StockChecker:
        return self.judge(StockChecker)

    @property
    def rules(self) -> RuleChecker:
        return self.judge(RuleChecker)

    @property
    def people(self) -> PeopleChecker:
        return self.judge(PeopleChecker)

    @property
    def omissions(self) -> tuple[str, ...]:
        """What this run does not check, in words. Invariants with the same gap share an entry."""
        names: dict[str, list[str]] = {}
        for name, part in self.unchecked.items():
            if part:
                names.setdefault(part, []).append(name)
        whole = (name for name, part in self.unchecked.items() if not part)
        return *whole, *(f'{" and ".join(some)} {part}' for part, some in names.items())

    def attach(self, judge: Judge, *invariants: str) -> None:
        """Add a judge, and name the rows of the table that have none without it."""
        self._judges.append(judge)
        if isinstance(judge, Checker):
            self._checkers.append(judge)
            if type(judge).skill_stepped is not Checker.skill_stepped:
                self._step_judges.append(judge)
        for name in invariants:
            del self.unchecked[name]

    def report(self, invariant: str, subject: str, text: str) -> None:
        """Raise a violation, which ends the run."""
        raise InvariantViolationError(invariant, self._run.agenda.now, text)

    def review(self, is_final: bool) -> None:
        """Judge the newest ledger. Unless the run has come to its end, tasks may be open."""
        for judge in self._judges:
            judge.review(self._run.ledger, is_final)

    def stop_sent(self, robots: Sequence[RobotId], is_stopped: bool) -> None:
        for judge in self._judges:
            judge.stop_sent(robots, is_stopped)

    def _began(self, robot: RobotId, start: StartTask) -> None:
        for judge in self._judges:
            judge.began(robot, start)

    def _agreed(self, group: GroupId, command: Command | None, ledger: Ledger) -> None:
        for judge in self._judges:
            judge.agreed(group, command, ledger)
            if group == self._run.top:
                judge.decided(command, ledger)

    def _requested(self, request: Request) -> None:
        for judge in self._judges:
            judge.requested(request)

    def _load_moved(self, move: TrueMove) -> None:
        for judge in self._judges:
            judge.load_moved(move)

    def _skill_stepped(self, body: KinematicBody, step: SkillStep) -> None:
        if (work := body.work) is not None:
            for judge in self._step_judges:
                judge.skill_stepped(body, work, step)

    def _work_ended(self, body: KinematicBody, last: SkillStep) -> None:
        if (work := body.work) is not None:
            for judge in self._checkers:
                judge.work_ended(body, work, last)


def _concerns(row: Invariant, run: Run) -> bool:
    return run.is_given or not row.needs_given_team


def _left_out(row: Invariant, run: Run) -> str | None:
    return row.left_out(run) if row.judge is not None and _concerns(row, run) else ''
