# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a robot does while it leads a group of units: keep their roster, grant their leases, deal
out tasks, pass on orders.

Like the leader of a squad it starts from the ledger and from nothing else. To the group above, if
there is one, the whole is a unit itself.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator, Sequence
from typing import Any

import msgspec

from muster.core.allocation.messages import Lot, Prices
from muster.core.catalogue.ledger_events import LEDGER_EVENTS
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.events import SearchEnded
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.base.sites import SiteLibrary
from muster.core.coordinator.base.team_time import TeamTime
from muster.core.coordinator.leader.help_notes import help_notes
from muster.core.coordinator.leader.leader_term import REVIEW_S, SEVERITIES, LeaderTerm
from muster.core.coordinator.planning.workers import Worker, workers_in_summary
from muster.core.coordinator.requests.team_view import CheckedTeam
from muster.core.coordinator.requests.together import Crews, task_that_needs
from muster.core.hierarchy.base import copies
from muster.core.hierarchy.base.homes import Elsewhere, crews_to_be, elsewhere
from muster.core.hierarchy.base.plan import UpperGroup
from muster.core.hierarchy.base.summary import guess, merge
from muster.core.hierarchy.parent.adoption import Adoption
from muster.core.hierarchy.parent.attendance import Attendance
from muster.core.hierarchy.parent.dealer import Dealer
from muster.core.hierarchy.parent.departures import Departures
from muster.core.hierarchy.parent.intake import as_they_are, without
from muster.core.hierarchy.parent.order_book import OrderBook
from muster.core.hierarchy.parent.seating import Seating
from muster.core.hierarchy.parent.sizing import Sizing
from muster.core.hierarchy.parent.team_plan import TeamPlan
from muster.core.hierarchy.parent.turns import Turns
from muster.core.ledger import missions
from muster.core.ledger.cargo import is_news
from muster.core.ledger.commands import (
    MAX_DETAIL_LENGTH,
    BeginTask,
    EndTask,
    NoteCargo,
    NoteHelp,
    NoteStep,
)
from muster.core.ledger.controls import Restarts
from muster.core.ledger.ledger import Applied, Change
from muster.core.membership.clocks import Reading
from muster.core.membership.units import (
    News,
    Stage,
    Summary,
    UnitReport,
    fingerprint,
    fingerprint_of_crews,
)
from muster.core.missions import is_same_step
from muster.core.model_versions import ModelReport
from muster.core.services.interface import Source
from muster.core.types import (
    Blocker,
    Cargo,
    GroupId,
    Instant,
    Outcome,
    Pose2D,
    Progress,
    Request,
    RobotId,
    RobotProfile,
    Severity,
    TaskId,
)

TOLD = {
    'robot_joined': Change('squad_joined'),
    'robot_lost': Change('squad_lost'),
    'squad_dissolved': Change('squad_dissolved'),
    'squad_merges': Change('squad_merges'),
    'squad_splits': Change('squad_splits'),
    'task_awarded': Change('task_given'),
    'task_released': Change('task_given_back'),
}
"""What becomes of units and their work, and what it is called."""
OF_HELP = {kind for kind in LEDGER_EVENTS if kind.startswith('help_')}
TOLD_AT_THE_TOP = {kind for kind, row in LEDGER_EVENTS.items() if row.reach != 'squad'}
"""What concerns operators. That a task is done, its squad has told, unless a person did it."""
OF_DUTY = {'duty_followed', *(kind for kind, row in LEDGER_EVENTS.items() if row.reach == 'duty')}
"""Changes that all units are to hear of."""


class Directorate(LeaderTerm):
    """The duties of one leader in one term.

    Parameters
    ----------
    has_authority : whether the group above, if there is one, still lets this one act.
    squads : the configuration of each squad of the team, for what operators ask of it; empty
        unless this is the group at the top.
    """

    HOUSEKEEPING_S = 0.1

    def __init__(
        self,
        config: CoordinatorConfig,
        group: UpperGroup,
        replica: Replica,
        outbox: Outbox,
        has_authority: Callable[[float], bool],
        squads: Sequence[CoordinatorConfig],
        time: TeamTime,
        sites: SiteLibrary | None = None,
    ) -> None:
        super().__init__(config, replica, outbox, time, bool(squads), sites, group.name)
        self._squads = squads
        self._judged_by: tuple[Crews, tuple[CoordinatorConfig, ...]] | None = None
        """Who belongs to the squads, and their configurations with these robots."""
        self.attendance = Attendance(group, replica, time.now)
        self._group = group
        self._has_authority = has_authority
        team = self._planner.team
        self._plan = TeamPlan(team, group.name, replica, self.attendance, self._crews_now, outbox)
        self._dealer = Dealer(
            config, replica, self.attendance, outbox, self._plan, self.services, self._has_robot
        )
        self._seating = Seating(group, replica, outbox)
        self._seats_due = -math.inf
        self._turns = Turns(replica, lambda: self.attendance.units, self._is_top)
        self._sizing = Sizing(group, replica, self.attendance, self._crews_now, config.skills)
        self.adoption = Adoption(group, replica, self.attendance, outbox)
        self._departures = Departures(config, group, replica, self.attendance)
        self._books: dict[GroupId, OrderBook] = {}
        self._reports: dict[GroupId, UnitReport] = {}
        self._help: dict[str, NoteHelp] = {}
        self._loads: list[tuple[TaskId, Cargo]] = []
        self._crews: dict[GroupId, dict[GroupId, dict[RobotId, RobotProfile]]] = {}
        """Of each unit's squads."""
        self._inherited = replica.ledger.index.inheritance.version
        self._crews_heard = 0
        self._crews_basis: tuple[object, ...] = ()
        self._crews_to_be: dict[GroupId, dict[RobotId, RobotProfile]] = {}
        self._stale: set[GroupId] = set(group.units)
        """Units whose books do not show yet what has changed in the ledger."""

    # As a unit of the group above

    @property
    def name(self) -> GroupId:
        return self._group.name

    @property
    def replica(self) -> Replica:
        return self._replica

    def summary(self, now: Instant) -> Summary:
        """Of all robots beneath that are heard."""
        summaries = self.attendance.summaries
        whole = merge([summaries[unit] for unit in self.attendance.present(now)])
        return msgspec.structs.replace(whole, released=self._departures.released())

    def crews(self) -> dict[GroupId, dict[RobotId, RobotProfile]]:
        """Who belongs to each squad, or is to belong to one that is split off. Requests come by
        the thousand, and each is judged by this; it changes a few times a day."""
        present = tuple(
            unit for unit in self.attendance.units if not self._ledger.is_dissolved(unit)
        )
        basis = (self._crews_heard, self._ledger.homes, present, self._ledger.duty.number)
        if basis != self._crews_basis:
            self._crews_basis = basis
            self._crews_to_be = crews_to_be(self._ledger, self._crews_now())
        return self._crews_to_be

    def _crews_now(self) -> dict[GroupId, dict[RobotId, RobotProfile]]:
        """As the units have told; of those that have not yet, nothing."""
        units = map(self._crews_of, self.attendance.units)
        return {squad: crew for crews in units for squad, crew in crews.items()}

    def _crews_of(self, unit: GroupId) -> dict[GroupId, dict[RobotId, RobotProfile]]:
        """Without the robots of whose dismissal the unit had not heard when it reported."""
        crews, duty = self._crews.get(unit, {}), self._ledger.duty
        if self._ledger.is_dissolved(unit):
            return {unit: {}}
        if not crews or not (duty.leaving or duty.left):
            return crews
        known = self._reports[unit].duty
        gone = {*duty.leaving, *(robot for robot, number in duty.left.items() if number > known)}
        return {squad: without(crew, gone) for squad, crew in crews.items()}

    def common_features(self, now: Instant) -> int:
        return self.attendance.common_features(now)

    def headcount(self, now: Instant) -> None:
        """The group keeps its squads in size itself."""

    def fallen(self, now: Instant) -> dict[RobotId, Pose2D]:
        """As the units told last."""
        reports = [self._reports[unit] for unit in self._heard(now)]
        return {robot: at for report in reports for robot, at in report.fallen.items()}

    def blockers(self, now: Instant) -> tuple[Blocker, ...]:
        """As the units told last. A unit that is not heard keeps what the ledger has of it."""
        heard = self._heard(now)
        told = [one for unit in heard for one in self._reports[unit].blockers]
        if not self._ledger.blockers:
            return tuple(told)
        unheard = [unit for unit in self.attendance.units if unit not in heard]
        is_any_missing = not all(map(self._ledger.is_dissolved, unheard))
        crews = [crew for unit in heard for crew in self._crews.get(unit, {}).values()]
        kept = (
            one
            for one in self._ledger.blockers
            if is_any_missing and one not in told and not any(one.robot in crew for crew in crews)
        )
        return (*told, *kept)

    def model_reports(self, now: Instant) -> tuple[ModelReport, ...]:
        return tuple(one for unit in self._heard(now) for one in self._reports[unit].models)

    def help_notes(self, now: Instant) -> tuple[NoteHelp, ...]:
        """Each note of a unit is passed on once, since the unit repeats it."""
        heard, self._help = self._help, {}
        return (*heard.values(), *help_notes(self._ledger, (), self._is_top, now.node))

    def clock_readings(self) -> tuple[Reading, ...]:
        return self.timekeeper.readings()

    def restarts(self, now: Instant) -> Restarts | None:
        restarted = left_on = 0
        for unit in filter(self._ledger.is_present, self.attendance.units):
            report = self._reports.get(unit)
            if report is None or report.restarts is None or report.duty < self._ledger.duty.number:
                return None
            restarted, left_on = restarted + report.restarts[0], left_on + report.restarts[1]
        return Restarts(restarted, left_on)

    def silent(self, now: Instant) -> tuple[RobotId, ...]:
        """As the units told last, and all robots of units that tell nothing."""
        heard = self._heard(now)
        unheard = [crews for unit, crews in self._crews.items() if unit not in heard]
        told = [robot for unit in heard for robot in self._reports[unit].silent]
        return (
            *told,
            *(robot for squads in unheard for crew in squads.values() for robot in crew),
        )

    def is_deferred(self, task_id: TaskId) -> bool:
        """Whether a pending task waits only for an allocator plug-in's decision."""
        return False

    def prices(self, lots: Sequence[Lot], now: Instant) -> tuple[float, ...]:
        """What the summary of the best unit promises: to ask further down would take longer than
        the answer is good for."""
        config, summaries = self._config, self.attendance.summaries
        present = self.attendance.present(now)
        team = config.skills, config.motion, config.roadmap, self._plan.learned()
        return tuple(
            min(
                (guess(summaries[unit], lot.spec, *team) for unit in present),
                default=math.inf,
            )
            for lot in lots
        )

    # What comes in

    def reported(self, sender: RobotId, report: UnitReport, now: Instant) -> None:
        """A unit lives: hear its news, tell it what to do, let it work on."""
        unit = report.unit
        if unit not in self.attendance.units or self._ledger.is_dissolved(unit):
            return
        if not self.attendance.heard(sender, report, now):
            return
        if not self._is_ready():
            return
        now = self._time.now
        self._note_loads(report)
        for task_id, order, progress in report.steps:
            note = NoteStep(task_id, order, unit, progress, now.node)
            if missions.is_news(self._ledger, note):
                self._propose_step(f'step {task_id} {progress.key}', note)
        for news in report.news:
            self._note(unit, news, now)
        self._reports[unit] = report
        self.services.step(report, now, Source(unit))
        if report.crews is not None:
            self._crews[unit] = report.crews
            self._crews_heard += 1
        self._seating.heard(report, now)
        self._sizing.heard(report, now)
        self._turns.reported(report, now)
        book = self._books.get(unit)
        if book is None or book.unit_term != report.term:
            book = self._books[unit] = OrderBook(unit, report.term, self._config)
            self._stale.add(unit)
        if report.orders_term == self._replica.raft.term:
            book.acknowledge(report.orders_seen)
        self._send(unit, now, self._lease_for(unit, now))

    def _note_loads(self, report: UnitReport) -> None:
        """A unit does not repeat what was answered, so keep each report until it is committed."""
        notes, tasks = dict.fromkeys((*self._loads, *report.cargo)), self._ledger.tasks
        self._loads = [(task_id, x) for task_id, x in notes if is_news(tasks.get(task_id), x)]
        for task_id, cargo in self._loads:
            subject = f'cargo {task_id} {cargo.attempt} {cargo.number} {cargo.event}'
            self._replica.propose(subject, NoteCargo(task_id, cargo.robot, cargo))

    def heard_help(self, notes: Sequence[NoteHelp]) -> None:
        """A unit has passed on requests for help."""
        self._help |= {note.request.id: note for note in notes}

    def priced(self, prices: Prices) -> None:
        self._dealer.priced(prices)

    def searched(self, event: SearchEnded, now: Instant) -> None:
        self._plan.searched(event, now)
        self._dealer.wake()

    def applied(self, result: Applied) -> None:
        """A command took effect: units may have something else to do."""
        super().applied(result)
        if result.changes:
            self._dealer.wake()
        for change in result.changes:
            if change.kind in OF_DUTY:
                self._stale.update(self.attendance.units)
            elif change.robot:
                self._stale.add(change.robot)

    def site_changed(self) -> None:
        super().site_changed()
        self._judged_by = None
        self._plan.team = self._planner.team
        self._dealer.wake()

    def _reason_to_refuse(self, request: Request, now: Instant) -> str:
        crews = self.crews()
        if self._judged_by is None or self._judged_by[0] is not crews:
            self._judged_by = (crews, as_they_are(self._squads, crews, self._ledger.duty))
        team = CheckedTeam(self._judged_by[1], self._ledger, now.node, holder_of=self._holder_of)
        return team.reason_to_refuse(request)

    def _holder_of(self, task_id: TaskId) -> RobotId:
        listed = (x for one in self.attendance.summaries.values() for x in one.schedules)
        return next((one.robot for one in listed if task_id in one.tasks), '')

    def _publish(self, change: Change, data: dict[str, Any]) -> None:
        kind, is_of_vehicle = change.kind, change.robot in self._ledger.vehicles
        if kind in TOLD and not is_of_vehicle:
            kind, data = TOLD[kind].kind, {'entry': data['entry'], 'group': self._group.name}
        elif not (self._is_top and (kind in TOLD_AT_THE_TOP or 'by' in data or is_of_vehicle)):
            return
        names_robot = is_of_vehicle or change.kind in TOLD or kind in OF_HELP or not change.task_id
        self._outbox.report(
            kind,
            severity=SEVERITIES.get(change.kind, Severity.INFO),
            task_id=change.task_id,
            attempt=change.attempt,
            subject=change.robot if names_robot else '',
            detail=change.detail,
            data=data,
        )

    def _check_members(self, now: Instant) -> None:
        self.attendance.tick(
            now, may_lose=self._has_authority(now.steady), ended=self._config.ended_processes
        )
        if now.steady >= self._seats_due:
            self._seats_due = now.steady + REVIEW_S
            crews = self.crews().values()
            self._seating.tick(now, {name: has for crew in crews for name, has in crew.items()})
            duty = self._ledger.duty
            if duty.leaving or duty.left or duty.heirs:
                self._departures.tick({x: self._crews_of(x) for x in self.attendance.units}, now)
        if self._ledger.duty.shutdown is None:
            self._sizing.tick(now)

    def _allocate(self, now: Instant) -> None:
        self._dealer.tick(now)
        before, self._inherited = self._inherited, self._ledger.index.inheritance.version
        if before != self._inherited:
            self._stale.update(self.attendance.units)
        self._stale |= self._turns.update()
        for unit in sorted(self._stale & self._books.keys()) if self._stale else ():
            self._send(unit, now, lease_s=0.0, is_answer=False)

    def _heard(self, now: Instant) -> list[GroupId]:
        """Units at work that have reported in this term."""
        return [unit for unit in self.attendance.present(now) if unit in self._reports]

    def _is_lost(self, robot: RobotId, now: Instant) -> bool:
        return robot in self._ledger.duty.left or robot in self.silent(now)

    def _heard_robots(self, now: Instant) -> set[RobotId]:
        crews = [self._crews.get(unit, {}) for unit in self._heard(now)]
        known = {robot for squads in crews for crew in squads.values() for robot in crew}
        return known - set(self.silent(now))

    def _workers(self, now: Instant) -> Iterator[Worker]:
        crews, summaries = self._crews_now(), self.attendance.summaries
        for unit in self.attendance.present(now):
            yield from workers_in_summary(self._config, summaries[unit], crews.get(unit, {}))

    def _count_robots(self) -> int:
        known = sum(len(crew) for squads in self._crews.values() for crew in squads.values())
        return max(known, len(self._group.robots - self._ledger.duty.left.keys()))

    def _lease_for(self, unit: GroupId, now: Instant) -> float:
        if not (self.attendance.may_be_granted(unit) and self._has_authority(now.steady)):
            return 0.0
        quorum_silence_s = now.steady - self._replica.raft.quorum_heard_at(now.steady)
        return self._group.membership.lease_after(quorum_silence_s)

    def _send(self, unit: GroupId, now: Instant, lease_s: float, is_answer: bool = True) -> None:
        """Tell a unit's leader what it has yet to hear; without a report to answer, only if there
        is something."""
        book, report = self._books[unit], self._reports[unit]
        if unit in self._stale:
            self._stale.discard(unit)
            book.update(self._ledger)
        first, orders = book.next_steps(now.steady)
        self._stale |= self._turns.update() - {unit}
        turns_at, turns = self._turns.news_for(report)
        duty = self._ledger.duty
        knows_duty = report.duty >= duty.number
        cleared = self._cleared(report)
        if not (orders or turns or cleared or is_answer or not knows_duty):
            return
        seats, homes = self._replica.raft.membership.voters, self._elsewhere(report)
        knows_seats = report.seats in (0, fingerprint(seats))
        sections = copies.outdated(self._ledger, report)
        grant = copies.grant_type(sections)(
            **sections,
            term=self._replica.raft.term,
            unit_term=report.term,
            heard_at=report.sent_at,
            at=now.node,
            lease_s=lease_s,
            orders_total=book.total,
            first=first,
            orders=orders,
            seats=None if knows_seats else seats,
            turns_at=turns_at,
            standings=turns.standings if turns else None,
            docks=turns.docks if turns else {},
            crews=fingerprint_of_crews(self._crews.get(unit, {})),
            elsewhere=None if report.elsewhere == fingerprint(homes) else homes,
            crowding=self._ledger.crowding,
            features=self._ledger.enabled,
            cleared=cleared,
            asked_back=self._plan.asked_back(unit, now),
        )
        self._outbox.send(self.attendance.contacts[unit], grant)

    def _cleared(self, report: UnitReport) -> tuple[tuple[TaskId, Progress], ...]:
        """Of the steps that a unit waits for, those that this ledger has cleared; and those
        for which a better station has become free."""
        held = (one for one in report.steps if self._ledger.holds(report.unit, *one[:2]))
        tasks = self._ledger.held_by(report.unit)
        begun = (
            (x.id, x.progress) for x in tasks if x.progress and x.includes(x.progress.attempt)
        )
        return tuple((k, x) for k, x in begun if x.is_outdated) + tuple(
            (task_id, known)
            for task_id, _, progress in held
            if (known := self._ledger.tasks[task_id].progress) is not None
            and known.is_cleared
            and is_same_step(progress, known)
        )

    def _has_robot(self, unit: GroupId, robot: RobotId) -> bool:
        return any(robot in crew for crew in self._crews.get(unit, {}).values())

    def _elsewhere(self, report: UnitReport) -> Elsewhere:
        """Who of a squad is to belong to others."""
        homes, crews = self._ledger.homes, self._crews_now()
        is_any = homes.robots or homes.merged or homes.pinned
        if not is_any or report.headcount is None or report.unit not in crews:
            return ()
        members = {*crews[report.unit], *report.headcount.leaving}
        may_begin = not self._sizing.unborn() or not task_that_needs(
            crews, self.crews(), self._ledger, self._config.skills
        )
        return elsewhere(self._ledger, report.unit, members, crews, may_begin)

    def _note(self, unit: GroupId, news: News, now: Instant) -> None:
        if not self._ledger.awaits_end(unit, news.task_id, news.attempt):
            return
        claim: BeginTask | EndTask
        if news.stage is Stage.BEGUN:
            claim = BeginTask(news.task_id, news.attempt, unit, now.node)
        else:
            detail = news.detail[:MAX_DETAIL_LENGTH]
            claim = EndTask(
                news.task_id,
                news.attempt,
                unit,
                news.outcome,
                detail,
                now.node,
                news.failures,
                news.is_impossible,
                news.result,
                news.found_empty or msgspec.UNSET,
                news.failure or msgspec.UNSET,
            )
            if news.outcome is not Outcome.SUCCEEDED:
                self._dealer.returned(news.task_id, unit, now)
        key = f'{type(claim).__name__} {news.task_id} {news.attempt}'
        self._replica.propose(key, claim, may_wait=news.stage is Stage.BEGUN)
