# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps a leader's time: finds it when the team is switched on, and corrects it by the wall
clocks of most robots.

A correction takes effect only after the team's ledger has recorded it, so every later leader knows
of it, and no deadline or retention period is judged across it (docs/design/architecture.md).

- The leader sends team time with every lease grant. A follower is off by at most half the round
  trip.
- A new leader continues from the team time that it last received. With several squads, time comes
  from the top group.
- Robots report their wall clocks every 5 s. When more than half of them agree on a time that is
  over a minute from team time, the leader corrects it. Clocks before 2020, or more than a year
  ahead, have no vote.
- When the whole team is switched on, the leader waits up to 3 s for those reports. Without a
  majority it takes the earliest plausible clock that is not before the ledger's last entry, and
  otherwise the time of that entry.
- The ledger records whether each deadline and earliest start was given as a duration or as a date.
  A correction keeps the wait of the first, and the date of the second. Squads give back such tasks
  that have not begun, and get them anew.
- A robot begins no task with an earliest start until its time and its ledger have had the same
  corrections.
- With `use_sim_time`, a process follows `/clock`, and nothing is corrected.

A median of the clocks would jump whenever a robot came or went; a majority of all members does
not.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable

from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.base.team_time import TeamTime
from muster.core.ledger.commands import StepTime
from muster.core.ledger.ledger import Ledger
from muster.core.membership.clocks import TOLERANCE_S, ClockReport, Reading, TimeTold
from muster.core.time_steps import (
    DAY_S,
    EARLIEST_DATE,
    LATEST_DATE,
    YEAR_S,
    Cause,
    TimeStep,
    guessed_since,
)
from muster.core.types import RobotId

WAIT_ALL_S, WAIT_MOST_S = 0.5, 3.0
"""[s] for which a leader that does not know the time waits for all clocks, and for most."""
LOOK_S = 2.0
"""[s] between two comparisons of team time with the clocks."""
STALE_S = 20.0
MOST_READINGS = 16
PROPOSAL = 'time'


class Timekeeper:
    """Of one leader in one term.

    Parameters
    ----------
    is_top : the group is the whole team. Others take their time from the group above.
    """

    def __init__(self, replica: Replica, outbox: Outbox, time: TeamTime, is_top: bool) -> None:
        self._replica, self._ledger, self._outbox = replica, replica.ledger, outbox
        self._time, self._is_top = time, is_top
        self._reports: dict[RobotId, tuple[float, ClockReport]] = {}
        """By sender, with the steady time of arrival."""
        self.is_ready = False
        """The leader may stamp commands and grant leases."""
        self._has_begun = False
        self._applied = -1
        """The ledger's index at the last tick."""
        self._looks_at = time.now.steady + LOOK_S
        self._began_at = time.now.steady

    def heard(self, sender: RobotId, report: ClockReport) -> None:
        """Note a member's clocks, and tell it the time if it has another."""
        time, now = self._time, self._time.now
        self._reports[sender] = (now.steady, report)
        if time.epoch is None and report.epoch is not None:  # the team was at work all along
            time.set(report.at, report.epoch)
        if time.epoch is None or not self.is_ready:
            return
        steps = tuple(one for one in self._ledger.time_steps if one.number > report.recorded)
        if steps or report.epoch != time.epoch or abs(report.at - now.node) > TOLERANCE_S / 2:
            self._outbox.send(sender, TimeTold(report.sent_at, now.node, time.epoch, steps))

    def readings(self) -> tuple[Reading, ...]:
        """The wall clocks of the robots beneath, as groups that agree; the largest first."""
        now = self._time.now.steady
        return _grouped(
            (wall + now - heard_at, count)
            for heard_at, report in self._reports.values()
            if now - heard_at < STALE_S
            for wall, count in report.readings
        )[:MOST_READINGS]

    def tick(self, robots: Callable[[], int]) -> None:
        """See to the time, once the ledger has all that was committed.

        Parameters
        ----------
        robots : how many belong to the group, or to the groups beneath it.
        """
        time, applied = self._time, self._replica.applied_index
        if self.is_ready and applied == self._applied and time.now.steady < self._looks_at:
            return
        is_due = time.now.steady >= self._looks_at
        self._applied = applied
        self._has_begun = self._has_begun or time.epoch is not None or self._find_time(robots())
        if self._has_begun and self._is_top:
            self._take_steps()
            if is_due and time.epoch is not None:
                self._follow_clocks(robots())
        if is_due:
            self._looks_at = time.now.steady + LOOK_S
        self.is_ready = self._has_begun and not self._replica.is_under_way(PROPOSAL)

    def _take_steps(self) -> None:
        """Apply the corrections that the ledger has recorded."""
        time, ledger = self._time, self._ledger
        if time.epoch is None:  # the team has only now begun to compare its clocks
            step = ledger.time_steps[-1] if ledger.time_steps else None
            if step and max(time.now.node, step.before) < EARLIEST_DATE <= step.after:
                # An operator has given a date to a team whose clocks have none.
                time.set(step.after + max(time.now.node - step.before, 0.0), ledger.time_epoch)
            elif self._reports or time.is_checked(ledger):
                time.epoch = ledger.time_epoch
        elif time.epoch != ledger.time_epoch:
            steps = (one for one in ledger.time_steps if one.number > time.epoch)
            by_s = sum(one.after - one.before for one in steps)
            time.set(time.now.node + by_s, ledger.time_epoch)

    def _find_time(self, robots: int) -> bool:
        """Choose the time when no member knows it. Returns False while clocks are awaited."""
        time, ledger, readings = self._time, self._ledger, self.readings()
        last = ledger.last_stamp or _newest_task_stamp(ledger)
        if not (last and time.is_checked(ledger)):  # A new team takes its first leader's clock.
            time.set(max(time.now.node, last), None)
            return True
        heard, waited_s = sum(count for _, count in readings), time.now.steady - self._began_at
        if heard < robots and waited_s < (WAIT_ALL_S if 2 * heard > robots else WAIT_MOST_S):
            return False
        # After a quick restart, a clock that is right can be a little behind the last stamp.
        later = [x for x, _ in readings if x >= last - TOLERANCE_S and _is_plausible(x, last)]
        at = _majority(readings, last, robots) or min(later, default=last)
        is_guess = not later and last >= EARLIEST_DATE
        begins_or_ends_guess = is_guess != bool(guessed_since(ledger.time_steps))
        if not self._is_top:
            time.set(at, None)
        elif at < last - TOLERANCE_S or last < EARLIEST_DATE <= at:
            time.set(last, ledger.time_epoch)
            self._propose(at, Cause.CLOCKS)
        elif at > last + DAY_S or self._is_set_by_operator or begins_or_ends_guess:
            time.set(last, ledger.time_epoch)
            self._propose(max(at, last), Cause.POWER_OFF)
        else:
            time.set(max(at, last), ledger.time_epoch)
        return True

    def _follow_clocks(self, robots: int) -> None:
        time, readings = self._time, self.readings()
        now = time.now.node
        at = _majority(readings, now, robots if now >= EARLIEST_DATE else 0)
        if at is None:
            return
        differs = abs(at - now) > TOLERANCE_S
        if differs != self._is_set_by_operator:  # clocks count again once they agree with it
            self._propose(at if differs else now, Cause.CLOCKS)

    @property
    def _is_set_by_operator(self) -> bool:
        return any(one.cause is Cause.OPERATOR for one in self._ledger.time_steps[-1:])

    def _propose(self, to: float, cause: Cause) -> None:
        step = TimeStep(self._ledger.time_epoch + 1, self._time.now.node, to, cause)
        self._replica.propose(PROPOSAL, StepTime(step))


def _grouped(readings: Iterable[Reading]) -> tuple[Reading, ...]:
    """Each group of agreeing clocks as its median."""
    groups: list[list[Reading]] = []
    for reading in sorted(readings):
        if not groups or reading[0] - groups[-1][0][0] > TOLERANCE_S:
            groups.append([])
        groups[-1].append(reading)
    merged = [(group[len(group) // 2][0], sum(n for _, n in group)) for group in groups]
    return tuple(sorted(merged, key=lambda one: -one[1]))


def _is_plausible(wall: float, known: float) -> bool:
    """Whether a clock can be right, given a time that the team has had."""
    return EARLIEST_DATE <= wall < (known + YEAR_S if known >= EARLIEST_DATE else LATEST_DATE)


def _majority(readings: tuple[Reading, ...], known: float, robots: int) -> float | None:
    """The time of more than half of the robots, leaving out those whose clocks cannot be right."""
    voters = [one for one in readings if _is_plausible(one[0], known)]
    unheard = max(0, robots - sum(count for _, count in readings))
    total = unheard + sum(count for _, count in voters)
    return next((wall for wall, count in voters if 2 * count > total), None)


def _newest_task_stamp(ledger: Ledger) -> float:
    tasks = ledger.tasks.values()
    return max(
        (max(x.submitted_at, x.awarded_at, x.started_at, x.ended_at) for x in tasks), default=0.0
    )
