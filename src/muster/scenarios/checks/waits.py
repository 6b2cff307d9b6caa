# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Asks robots and tasks why they wait, and finds the answers that are missing or false (I16)."""

from __future__ import annotations

from collections.abc import Iterator

from muster.core.ledger.task import Task
from muster.core.services.interface import find
from muster.core.types import RobotId, TaskState, separation
from muster.core.waits import Wait
from muster.execution.executor import SLOWED
from muster.extensions.vehicles.rules.hooks import VehicleGuests
from muster.scenarios.checks.causes import (
    BROKER,
    EVACUATION,
    LEADER,
    PAUSE,
    TIME,
    Causes,
    only_if,
)
from muster.scenarios.checks.finding import FALSE_CAUSE, SILENT_STALL, Finding
from muster.scenarios.checks.truth import PERIOD_S, STALE_S, Fact, Truth
from muster.simulation.referees.exemptions import Exemption

CAUSE_S = 30.0
"""[s] without progress after which a robot or a task must state a cause."""
ANSWER_S = 5.0
"""[s] for which the cause may then be missing, since the turn of the work may just have come."""
WRONG_S = 12.0
"""[s] for which a cause may be false, while the news of its end is on the way."""
ASKS_S = 4.0
"""[s] between two questions about a task whose last answer was true."""
AT_HOME_M = 2.0


class StatedWaits:
    """Keeps the wait-for graph that results from the true answers."""

    def __init__(self, truth: Truth, causes: Causes) -> None:
        self.blockers: dict[str, set[str]] = {}
        """What each robot, vehicle and task truly waits for."""
        self.stated: dict[RobotId, Wait] = {}
        """The waits of robots that are true now."""
        self.true_at: dict[tuple[RobotId, Wait], float] = {}
        """When each robot last had each true wait."""
        self._truth, self._causes = truth, causes
        self._since: dict[tuple[str, str], float] = {}

    def check(self) -> Iterator[Finding]:
        truth, now = self._truth, self._truth.now
        self.blockers = {k: x for k, x in self.blockers.items() if k in truth.tasks}
        self.true_at = {k: at for k, at in self.true_at.items() if now - at <= STALE_S}
        self.stated = {}
        self._causes.note_obstructions()
        found = [one for name in truth.bodies for one in self._ask_robot(name)]
        self.blockers |= {name: self._of_vehicle(name) for name in truth.vehicles}
        found += self._ask_vehicles()
        doubted = {subject for _, subject in self._since}
        for task in truth.watched:
            is_due = now % ASKS_S < PERIOD_S or task.id in doubted
            if is_due and now - truth.advanced_at[task.id] > CAUSE_S:
                found += self._ask_task(task)
        self._since = {one[:2]: self._since.get(one[:2], now) for one in found}
        for one in found:
            if now - self._since[one[:2]] >= (WRONG_S if one.kind == FALSE_CAUSE else ANSWER_S):
                yield one

    def _ask_robot(self, name: RobotId) -> Iterator[Finding]:
        truth, robot = self._truth, self._truth.run.robots[name]
        is_cut_off = truth.holds(name, Fact.CUT_OFF)
        self.blockers[name] = only_if(is_cut_off, LEADER)
        self.blockers[name] |= only_if(truth.holds(name, Fact.CROSSING), TIME)
        if robot.host is None or robot.is_stalled:
            return
        body = truth.bodies[name]
        is_own_wait = body.work and body.work.spec.kind in truth.foreign and body.last.wait
        wait = robot.host.robot_view(robot.now()).wait
        if wait is None:
            is_walking = truth.now - truth.tracks[name].moved_at <= PERIOD_S
            if self._needs_cause(name) and is_walking and SLOWED in body.last.activity:
                truth.exemptions[Exemption.SLOWED] += 1
            elif self._needs_cause(name):
                yield Finding(SILENT_STALL, name, f'{name} makes no progress, and states no cause')
        elif blockers := self._causes.of_robot(name, wait) or only_if(is_own_wait, name):
            self.blockers[name] |= blockers
            self.stated[name], self.true_at[name, wait.after(None, 0.0)] = wait, truth.now
        elif is_cut_off:
            truth.exemptions[Exemption.OLD_NEWS] += 1
        else:
            yield _false_cause(name, wait)

    def _needs_cause(self, name: RobotId) -> bool:
        truth, track = self._truth, self._truth.tracks[name]
        if truth.holds(name, Fact.AT_WORK):
            excused_s = 0.0 if truth.holds(name, Fact.CUT_OFF) else track.cut_off_s
            return track.stalled_s - excused_s > CAUSE_S
        home = truth.run.robots[name].config.home
        return (
            truth.holds(name, Fact.SENT_HOME)
            and not truth.is_immobile(name, STALE_S)
            and truth.now - max(track.moved_at, track.advanced_at) > CAUSE_S
            and home is not None
            and not any(one.covers(home) for one in truth.run.terrain.marks)  # It may not stay.
            and separation(home, track.pose) > AT_HOME_M
        )

    def _ask_vehicles(self) -> Iterator[Finding]:
        """A true answer replaces the list of all that may be holding a vehicle up."""
        truth = self._truth
        leader = truth.run.robots.get(truth.run.leader)
        services = leader.host.services if leader and leader.host and not leader.is_stalled else ()
        guests = find(services, VehicleGuests)
        for name, wait in guests.vehicles.waits() if guests is not None else ():
            if blockers := self._causes.of_vehicle(name, wait):
                self.blockers[name] = blockers
            else:
                yield _false_cause(name, wait)

    def _of_vehicle(self, name: RobotId) -> set[str]:
        """All that may be holding a vehicle up."""
        truth = self._truth
        others = truth.tracks.keys() - {name}
        if truth.vehicles[name].route:
            others = {one for one in others if self._causes.is_in_the_way(one, name)}
        return {
            *others,
            *self._causes.rules(' '.join(truth.subjects(Fact.KEEP_OUT))),
            *truth.subjects(Fact.CLOSED),
            *only_if(truth.held('', Fact.TEAM_PAUSED), PAUSE),
            *only_if(truth.held('', Fact.EVACUATING), EVACUATION),
            *only_if(truth.held('', Fact.BROKER_DISTURBED), BROKER),
        }

    def _ask_task(self, task: Task) -> Iterator[Finding]:
        """Every robot that is in touch is asked, since a client may ask any of them."""
        truth, crew = self._truth, self._truth.crew_of(task)
        hosts = [x.host for k, x in truth.run.robots.items() if not truth.held(k, Fact.CUT_OFF)]
        answers = [host.explain(task.id) for host in hosts if host is not None]
        blockers = self.blockers[task.id] = only_if(not hosts, LEADER)
        for wait in dict.fromkeys(wait for one in answers if one for wait in one.waits):
            blockers |= (found := self._causes.of_task(task, wait))
            if not found:
                yield _false_cause(task.id, wait)
        # A task under way has the causes of its robots, if they truly are at it.
        blockers |= {name for name in truth.tracks if truth.task_of(name) == task.id}
        if task.state is TaskState.EXECUTING:
            blockers |= {x for x in crew if self.blockers.get(x) or truth.holds(x, Fact.AT_WORK)}
        if not blockers and not any(one.waits for one in answers if one):
            text = f'{task.id} makes no progress, and states no cause'
            yield Finding(SILENT_STALL, task.id, text)


def _false_cause(subject: str, wait: Wait) -> Finding:
    text = f'{subject} states a false cause of the kind {wait.kind.value}: {wait.activity}'
    return Finding(FALSE_CAUSE, subject, text)
