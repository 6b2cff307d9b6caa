# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What is really the case in a run: on the floor, in the network and by people's orders.

The ledger says who has which task or reservation, since that is a decision and no observation. A
pause, a closure or a dismissal in it counts only if somebody has ordered it.
"""

from __future__ import annotations

import enum
import math
from collections import Counter, deque
from collections.abc import Container, Iterator, Sequence

from muster.core.coordinator.base.effects import StartTask
from muster.core.floor.geometry import to_line
from muster.core.ledger.task import Task
from muster.core.membership.clocks import TOLERANCE_S
from muster.core.stations import OUT_OF_SERVICE
from muster.core.types import (
    CONFIRM,
    Outcome,
    Pose2D,
    RobotId,
    StepStatus,
    TaskId,
    TaskState,
    separation,
)
from muster.execution.people.memory import KEEP_S
from muster.execution.senses.inputs import BATTERY, SIGHTINGS
from muster.execution.skills import SkillStep
from muster.scenarios.checks.orders import Orders, lane_name
from muster.scenarios.checks.track import Track
from muster.simulation.bodies.base import is_charge
from muster.simulation.bodies.kinematic import KinematicBody
from muster.simulation.referees.checker import is_on_the_spot
from muster.simulation.referees.exemptions import Exemption
from muster.simulation.referees.people import HOLDS_UP_M
from muster.simulation.referees.rules import is_in_force
from muster.simulation.simulated_run import SimulatedRun

PERIOD_S = 1.0
STALE_S = 20.0
"""[s] for which a statement may outlast its cause."""
UNSEEN_S = 240.0
"""The same for crates and for faults of doors and lifts, which nobody sees go away."""
STALLS_S = 5.0
MOST_WATCHED = 16
DOCKED_S = 600.0
"""[s] for which a robot at a dock may wait for a swap, or for a coarse gauge to move."""
ORIGIN_M, ORIGIN_RAD = 0.2, 0.1
"""[m] and [rad] from its start, or from the map's origin, within which a true pose looks like that
of odometry after a reset."""
HANDLING_S = 10.0
"""[s] that work on the spot may take beyond its ordered duration."""
CLEARING_S = range(0, 61, 10)
"""[s] before its schedule closes an area at which a robot may already wait for it."""


class Fact(enum.Enum):
    """Each is about a robot or a vehicle, unless its comment names another subject."""

    SILENT = enum.auto()
    """Its process is off or frozen; a vehicle has no link to the broker."""
    CUT_OFF = enum.auto()
    """It cannot reach a majority, or the links have only just changed."""
    NO_RADIO = enum.auto()
    CROSSING = enum.auto()
    """It is cut off at a marked area or lift, and not yet overdue."""
    SLOW_DISK = enum.auto()
    WRONG_CLOCK = enum.auto()
    """Its wall clock differs from team time."""
    SITE_DELAYED = enum.auto()
    """The file of a site is still on its way to it."""
    FALLEN = enum.auto()
    STOPPED = enum.auto()
    STOP_UNDELIVERED = enum.auto()
    """The team has committed a stop for a vehicle that it cannot reach."""
    DEFECTIVE = enum.auto()
    INPUT_FAILED = enum.auto()
    """An input has a fault. The robot is also `DEFECTIVE` once that has made it unfit."""
    DISPLACED = enum.auto()
    """It was moved by hand, has restarted at an origin, or reads a wrong pose. Nobody has told it
    where it is."""
    UNTRIED = enum.auto()
    """A vehicle has not driven since it was defective or stalled, so its state is not known."""
    OFF_THE_FLOOR = enum.auto()
    PAUSED = enum.auto()
    TAKEN = enum.auto()
    """An operator has control of it."""
    SENT_HOME = enum.auto()
    DISMISSED = enum.auto()
    AT_WORK = enum.auto()
    STALLED = enum.auto()
    """It has work that does not get on."""
    STANDING = enum.auto()
    LOADED = enum.auto()
    RUN_DOWN = enum.auto()
    TEAM_PAUSED = enum.auto()
    EVACUATING = enum.auto()
    BROKER_DISTURBED = enum.auto()
    SHUT_DOWN = enum.auto()
    """These four have no subject."""
    CLOSED = enum.auto()
    """A lane."""
    KEEP_OUT = enum.auto()
    """An area."""
    BROKEN = enum.auto()
    """A door or a lift."""
    INTERRUPTED = enum.auto()
    NOT_DUE = enum.auto()
    """Both are about a task."""
    UNCONFIRMED = enum.auto()
    """A mission that is at a step which a person must confirm."""
    UNREPORTED = enum.auto()
    """A mission that has begun a command or a `once` step, and has no outcome for it."""
    UNAVAILABLE = enum.auto()
    """A station, or a group of them."""


DOWN = (Fact.SILENT, Fact.FALLEN, Fact.DEFECTIVE)
IMMOBILE = (*DOWN, Fact.CUT_OFF, Fact.STOPPED, Fact.DISPLACED, Fact.PAUSED, Fact.TAKEN)
ROUTINE = (Fact.AT_WORK, Fact.STALLED, Fact.STANDING, Fact.LOADED, Fact.UNTRIED, Fact.RUN_DOWN)


class Truth:
    """Call `update` every `PERIOD_S`."""

    def __init__(self, run: SimulatedRun, orders: Orders, foreign: Container[str]) -> None:
        assert run.traffic.crowd is not None
        self.run, self.orders, self.world = run, orders, run.terrain.world
        """The team's version of the site, which also has the places of earlier versions."""
        self.version, self.areas = 1, dict(self.world.areas)
        """All that the site has ever had."""
        self.foreign = foreign
        """The kinds of users' skills, whose progress and waits are believed."""
        self.exemptions: Counter[Exemption] = run.traffic.crowd.exemptions
        self.bodies = {k: x for k, x in run.terrain.bodies.items() if isinstance(x, KinematicBody)}
        self.vehicles = run.fleet.vehicles if run.fleet else {}
        self.tracks = {name: Track(one.pose) for name, one in run.terrain.bodies.items()}
        self.now, self.ledger = 0.0, run.ledger
        self.tasks: dict[TaskId, Task] = {}
        """The open ones."""
        self.watched: list[Task] = []
        """Those that are judged: the held ones, and the oldest of the rest."""
        self.advanced_at: dict[TaskId, float] = {}
        """When a body last got on with each open task, or else when it was first seen."""
        self.crates: dict[Pose2D, float] = {}
        """When crates last lay at each spot."""
        self._people: dict[Pose2D, float] = {}
        """When a person last stood still at each spot. People stop for robots, and rest."""
        self.people: deque[set[Pose2D]] = deque(maxlen=round(STALE_S / PERIOD_S))
        """Where all people were at each of the last looks."""
        self.disturbed_at = -math.inf
        """When any fault or order was last in force."""
        self._last_watched: list[Task] = []
        self.failures: Counter[TaskId] = Counter()
        """The attempts at each task that have failed on a body, or whose robot was lost."""
        self._losses: set[tuple[TaskId, int, RobotId, float]] = set()
        self.restarts: Counter[TaskId] = Counter()
        """Those that were stopped while a robot was cut off."""
        self._starts = {name: one.pose for name, one in self.bodies.items()}
        self._stops: Counter[RobotId] = Counter()
        self._shut_since: dict[str, float] = {}
        self._seen: dict[tuple[Fact, str], float] = {}
        self.has_failed_errand: dict[RobotId, bool] = {}

    def update(self) -> None:
        run = self.run
        run.links.update()
        self.now, self.ledger = run.agenda.now, run.ledger
        self._follow_site()
        self.tasks = {task.id: task for task in self.ledger.open_tasks()}
        self.watched = [
            x for n, x in enumerate(self.tasks.values()) if x.is_held or n < MOST_WATCHED
        ]
        if self.watched or any(one.is_up for one in run.robots.values() if one.coordinator):
            self._last_watched = self.watched  # While all are down, there is no ledger.
        if len(self.watched) < len(self.tasks):
            self.omit('I15 and I16', f'for waiting tasks behind the oldest {MOST_WATCHED}')
        self.advanced_at = {one: self.advanced_at.get(one, self.now) for one in self.tasks}
        # Only the team sees why the attempt of a vehicle has ended.
        driven = (one for one in self.watched if one.robot in self.vehicles)
        self.failures |= Counter({one.id: one.attempt - 1 for one in driven})
        self.crates |= dict.fromkeys(run.terrain.obstacles, self.now)
        before = self.people[-1] if self.people else set()
        self.people.append(set(run.terrain.people.values()))
        self._people = {at: x for at, x in self._people.items() if self.now - x <= UNSEEN_S}
        self._people |= dict.fromkeys(before & self.people[-1], self.now)
        facts = [*self._of_site(), *self._of_orders()]
        for name, track in self.tracks.items():
            states = self._of_robot(name) if name in self.bodies else self._of_vehicle(name)
            states[Fact.STALLED] = states[Fact.AT_WORK] and track.stalled_s > STALLS_S
            states[Fact.STANDING] = self.now - track.moved_at > STALLS_S
            facts += ((fact, name) for fact, holds in states.items() if holds)
            if track.advanced_at == self.now and (task_id := self.task_of(name)) in self.tasks:
                self.advanced_at[task_id] = self.now
        for name in run.robots:
            facts += [(Fact.CUT_OFF, name)] * (run.links.linked_s(name) <= PERIOD_S)
        self._seen |= dict.fromkeys(facts, self.now)
        for name in filter(self._has_wrong_clock, run.robots):
            self.note(name, Fact.WRONG_CLOCK)
        for name, track in self.tracks.items():
            if not self.holds(name, Fact.SILENT, Fact.CUT_OFF):
                track.heard_pose, track.heard_at = track.pose, self.now
            else:
                track.lost_pose = track.heard_pose
                track.cut_off_s += PERIOD_S * self.holds(name, Fact.AT_WORK)
                self._note_loss(name)
        is_starting = run.links.changed_at <= PERIOD_S and self.now < STALLS_S
        if not is_starting and (run.terrain.obstacles or any(x not in ROUTINE for x, _ in facts)):
            self.disturbed_at = self.now

    def note(self, subject: str, fact: Fact) -> None:
        """Take a fact that only its cause knows, and that is true now."""
        self._seen[fact, subject] = self.now

    def holds(self, subject: str, *facts: Fact) -> bool:
        """Whether one of some facts is true now."""
        return self.held(subject, *facts, within_s=0.0)

    def held(self, subject: str, *facts: Fact, within_s: float = STALE_S) -> bool:
        """Whether one of some facts has been true lately."""
        since = self.now - within_s
        return any(self._seen.get((fact, subject), -math.inf) >= since for fact in facts)

    def subjects(self, *facts: Fact, within_s: float = STALE_S) -> set[str]:
        """Everything of which one of some facts has been true lately."""
        since = self.now - within_s
        return {name for (fact, name), at in self._seen.items() if at >= since and fact in facts}

    def is_immobile(self, name: RobotId, within_s: float = 0.0) -> bool:
        """Whether a body could not walk even on empty floor."""
        is_team_held = self.held('', Fact.TEAM_PAUSED, Fact.EVACUATING, within_s=within_s)
        return is_team_held or self.held(name, *IMMOBILE, within_s=within_s)

    def crates_near(self, pose: Pose2D, metres: float, within_s: float = STALE_S) -> list[Pose2D]:
        """The crates that have lately lain near a pose."""
        return self._near(self.crates, pose, metres, within_s)

    def has_person_stood(self, pose: Pose2D, metres: float, within_s: float = STALE_S) -> bool:
        """Whether somebody has lately stood still near a pose."""
        return bool(self._near(self._people, pose, metres, within_s))

    def has_person_held_up(self, route: Sequence[Pose2D]) -> bool:
        """Whether somebody has lately been in the way of a team that tells people from things."""
        return self.run.checks.people.holds_up(route, set().union(*self.people))

    def taken_for_people(self, name: RobotId) -> set[RobotId]:
        """The teammates that have lately walked near a robot whose scanner cannot tell them from
        people."""
        body = self.bodies[name]
        if body.sensors.camera is None or not body.has_scanner:
            return set()
        return {
            other
            for other, track in self.tracks.items()
            if other != name
            and self.now - track.moved_at <= KEEP_S + STALE_S
            and separation(track.pose, body.pose) < HOLDS_UP_M
        }

    def _near(
        self, seen: dict[Pose2D, float], pose: Pose2D, metres: float, within_s: float
    ) -> list[Pose2D]:
        recent = (at for at, then in seen.items() if self.now - then <= within_s)
        return [at for at in recent if separation(at, pose) < metres]

    def spots_of(self, name: RobotId) -> list[Pose2D]:
        """Where a body is, and where it was taken from without the team being told."""
        return [self.tracks[name].pose, *self.orders.taken_from.get(name, ())]

    def task_of(self, name: RobotId) -> TaskId:
        """The task or the errand that a body is carrying out; empty for none."""
        if name in self.bodies:
            return self.bodies[name].doing[0]
        return next((task.id for task in self.ledger.held_by(name)), '')

    def crew_of(self, task: Task) -> set[RobotId]:
        """The robots to which the team, or its squad, has awarded a task."""
        if not self.ledger.is_of_units or task.robot in self.vehicles:
            return set(task.crew) if task.is_held else set()
        ledgers = (x.coordinator.ledger for x in self.run.robots.values() if x.coordinator)
        copies = (ledger.tasks.get(task.id) for ledger in ledgers)
        return {name for one in copies if one and one.is_held for name in one.crew}

    def users_of(self, resource: str) -> set[RobotId]:
        """The robots that have been granted a dock, a tool or a zone."""
        granted = (one for one in self.ledger.reservations.values() if one.is_granted)
        return {one.robot for one in granted if resource in one.names}

    def omit(self, invariant: str, part: str) -> None:
        """Have the summary name something that has occurred, and that cannot be checked."""
        self.run.checks.unchecked[f'{invariant} {part}'] = ''

    def _follow_site(self) -> None:
        current = self.ledger.duty.sites.current if self.ledger.duty.sites else None
        if current is not None and current.number > self.version:
            world = self.run.worlds[current.file.sha256]
            self.world = world.model_copy(update={'places': self.world.places | world.places})
            self.version, self.areas = current.number, self.areas | world.areas

    def note_end(self, robot: RobotId, start: StartTask, last: SkillStep) -> None:
        """Take the last step of an attempt or an errand."""
        if start.task_id not in self.tasks and last.outcome is not Outcome.STOPPED:
            self.has_failed_errand[robot] = last.outcome is not Outcome.SUCCEEDED
        self.failures[start.task_id] += last.outcome in (Outcome.TASK_FAILED, Outcome.ROBOT_FAILED)
        if last.outcome is Outcome.ROBOT_FAILED:
            self.disturbed_at = self.now  # The robot rests before it bids again.
        elif last.outcome is Outcome.STOPPED and self.subjects(Fact.CUT_OFF):
            self.restarts[start.task_id] += 1

    def _note_loss(self, name: RobotId) -> None:
        """Count each absence of a body once for each attempt that it has."""
        work = self.bodies[name].work if name in self.bodies else None
        for task in self._last_watched:
            attempt = work.attempt if work and work.task_id == task.id else task.attempt
            loss = task.id, attempt, name, self.tracks[name].heard_at
            if task.is_held and loss not in self._losses and name in self.crew_of(task):
                self._losses.add(loss)
                self.failures[task.id] += 1

    def _of_robot(self, name: RobotId) -> dict[Fact, bool]:
        body, robot, track = self.bodies[name], self.run.robots[name], self.tracks[name]
        work = None if robot.is_stalled else body.work
        track.note(work and (work.task_id, work.spec.stops), body.pose, self.now, PERIOD_S)
        load = self.run.terrain.parcels.held_by(name)
        if not self.held(name, Fact.LOADED, within_s=PERIOD_S):
            track.hold(load, self.now)
        if self.run.terrain.parcels.misgrasped_at.get(name, -math.inf) > self.now - PERIOD_S:
            self.exemptions[Exemption.MISGRASP] += 1
            track.advance(self.now)
        if work != track.attempt:
            track.attempt, track.share, track.worked_s = work, 0.0, 0.0
        is_docked = work is not None and is_charge(work) and is_on_the_spot(body.last)
        is_working = is_docked or body.last.progress > track.share
        if work is not None and body.battery.level > track.battery:
            track.advance(self.now)
        elif work is not None and track.moved_at < self.now and is_working:
            skill = robot.config.skills.get(work.spec.kind)
            ordered_s = work.spec.duration_s or (skill.duration_s if skill else 0.0)
            ordered_s = DOCKED_S if is_docked else ordered_s
            track.worked_s += PERIOD_S
            if track.worked_s <= ordered_s + HANDLING_S or work.spec.kind in self.foreign:
                self.exemptions[Exemption.WORK_ON_THE_SPOT] += 1
                track.advance(self.now)
        track.share, track.battery = max(track.share, body.last.progress), body.battery.level
        check = body.executor.pose_check if body.executor else None
        # A body that was carried off but doubts nothing has no excuse.
        is_carried_off = name in self.orders.taken_from and (not check or bool(check.problem))
        is_misplaced = isinstance(body, KinematicBody) and body.odometry and body.odometry.offset
        is_carried_off |= bool(is_misplaced and check and check.problem)
        is_carried_off |= name in self.orders.just_located  # Its doubt may have just ended.
        self.orders.just_located.discard(name)
        # Many faults of an input leave a robot able to work. The checker of I7 judges which.
        camera = body.sensors.camera
        is_blind = camera is not None and camera.is_blind(body.has_scanner)
        is_blind = is_blind or body.sensors.lacks_people
        # Sightings come only while a skill asks for them, so their lack makes no robot unfit.
        faults = (x for x, (source, _) in body.input_faults.items() if source != SIGHTINGS)
        lacks_news = is_blind or any(x.withholds_news for x in faults)
        is_impaired = lacks_news and bool(body.unfit_reason)
        # After a start, the wait for the first picture can end before the next look.
        has_started = self.held(name, Fact.SILENT, within_s=PERIOD_S) and robot.is_up
        is_impaired |= camera is not None and has_started and not robot.is_stalled
        # A stop can begin and end between two looks.
        was_stopped, self._stops[name] = body.stops > self._stops[name], body.stops
        # Nobody hears of a fresh battery while its gauge has failed.
        is_unread = any(source == BATTERY for source, _ in body.input_faults.values())
        was_low = is_unread and self.held(name, Fact.RUN_DOWN, within_s=1.5 * PERIOD_S)
        return {
            Fact.SILENT: not robot.is_up or robot.is_stalled,
            Fact.NO_RADIO: not robot.has_radio,
            Fact.CROSSING: self.run.absences.is_crossing(name),
            Fact.SLOW_DISK: bool(robot.disks[''].sync_s),
            Fact.FALLEN: body.has_fallen,
            Fact.STOPPED: body.is_stopped or was_stopped,
            Fact.DEFECTIVE: bool(body.defects) or not body.battery.level or is_impaired,
            Fact.INPUT_FAILED: bool(body.input_faults) or is_blind,
            Fact.DISPLACED: self._has_restarted_elsewhere(name) or is_carried_off,
            Fact.OFF_THE_FLOOR: name in self.orders.in_workshop,
            Fact.AT_WORK: work is not None,
            Fact.LOADED: bool(load),
            Fact.RUN_DOWN: was_low or body.battery.level < robot.config.own_motion.charge_below,
        }

    def _has_wrong_clock(self, name: RobotId) -> bool:
        """A robot that is cut off may have missed a correction, and goes by the time it has."""
        robot, times = self.run.robots[name], [self.run.node_time]
        if robot.host is not None and self.held(name, Fact.CUT_OFF):
            times.append(robot.host.time.of(robot.now()).node)
        return any(abs(robot.wall_s - one) > TOLERANCE_S - PERIOD_S for one in times)

    def _has_restarted_elsewhere(self, name: RobotId) -> bool:
        """Whether a robot still stands where it has restarted after an unheard walk, and that is
        an origin or off the floor that the ledger has for it."""
        track, lives = self.tracks[name], self.run.robots[name].lives
        if lives > track.lives and track.moved_at > max(0.0, track.heard_at - STALE_S):
            self.orders.to_confirm.add(name)
        at, track.lives = track.pose, max(lives, track.lives)
        if name not in self.orders.to_confirm:
            return False
        hold, point = self.ledger.floor.get(name), complex(at.x, at.y)
        strips = hold.strips if hold is not None else ()
        is_off = bool(strips) and all(to_line(point, x.line) > x.room_m for x in strips)
        is_elsewhere = is_off or any(
            separation(at, one) < ORIGIN_M
            and abs(math.remainder(at.yaw - one.yaw, math.tau)) < ORIGIN_RAD
            for one in (Pose2D(0.0, 0.0, 0.0, at.level), self._starts[name])
        )
        if strips and not is_elsewhere:  # A power cut empties the ledger until an election.
            self.orders.to_confirm.discard(name)
        return is_elsewhere

    def _of_vehicle(self, name: RobotId) -> dict[Fact, bool]:
        assert self.run.fleet is not None
        vehicle, work = self.vehicles[name], self.task_of(name)
        work = work or ('errand' if vehicle.route else '')
        self.tracks[name].note(work or None, vehicle.pose, self.now, PERIOD_S)
        if vehicle.running is not None and not vehicle.is_held:
            self.tracks[name].advance(self.now)
        stood_s = self.now - self.tracks[name].moved_at
        is_broken = vehicle.fault is not None or vehicle.is_blocked or vehicle.is_deaf
        is_silent = not self.run.fleet.broker.is_linked(name)
        record = self.ledger.vehicles.get(name)
        return {
            Fact.SILENT: is_silent,
            Fact.STOP_UNDELIVERED: is_silent and record is not None and record.is_stopped,
            Fact.STOPPED: vehicle.is_estopped or vehicle.is_paused,
            Fact.DEFECTIVE: is_broken or not vehicle.is_automatic or vehicle.battery <= 0.0,
            Fact.UNTRIED: self.held(
                name, Fact.DEFECTIVE, Fact.STALLED, within_s=stood_s + PERIOD_S
            ),
            Fact.AT_WORK: bool(work),
            Fact.LOADED: bool(vehicle.loads),
        }

    def _of_site(self) -> Iterator[tuple[Fact, str]]:
        run, building = self.run, self.run.terrain.building
        silent = (*building.automatic, *self.world.lifts) if building.is_silent else ()
        yield from ((Fact.BROKEN, name) for name in (*building.recalled, *silent))
        self._shut_since = {x: self._shut_since.get(x, self.now) for x in building.moving_lifts}
        for name, since in self._shut_since.items():
            lift = run.terrain.world.lifts[name]
            if self.now - since > lift.wait_s + len(lift.places) * lift.travel_s:
                yield Fact.BROKEN, name
        for name, area in self.world.areas.items():
            ahead = CLEARING_S if area.cron else (0,)
            is_closed = any(is_in_force(area, run.node_time + x) is not False for x in ahead)
            if area.kind == 'keep_out' and is_closed:
                yield Fact.KEEP_OUT, name
        for name, one in self.ledger.stations.items():
            if one.state in OUT_OF_SERVICE or one.misses or one.open_command:
                yield Fact.UNAVAILABLE, name
        if run.fleet is not None and not run.fleet.broker.is_calm:
            yield Fact.BROKER_DISTURBED, ''

    def _of_orders(self) -> Iterator[tuple[Fact, str]]:
        ledger, duty = self.ledger, self.ledger.duty
        # A squad knows first which step its robot has reached, and may have no leader above it.
        squads = [x.coordinator.ledger for x in self.run.robots.values() if x.coordinator]
        for task in self.tasks.values():
            copies = (one.tasks.get(task.id) for one in squads if ledger.is_of_units)
            for one in (task, *(x for x in copies if x and x.is_held)):
                steps = one.spec.steps[one.progress.step :] if one.progress else ()
                if steps and steps[0].kind == CONFIRM:
                    yield Fact.UNCONFIRMED, task.id
            if any(one.status == StepStatus.STARTED for one in task.spec.steps):
                yield Fact.UNREPORTED, task.id
            if task.spec.earliest_start_s > self.run.node_time:
                yield Fact.NOT_DUE, task.id
            if (wait := ledger.job_wait(task.id)) is not None:
                yield Fact.UNAVAILABLE, wait.blocked_by
        recorded = (
            (Fact.TEAM_PAUSED, 'pause', [''] * bool(duty.pause)),
            (Fact.TEAM_PAUSED, 'hold', [''] * bool(duty.pause)),
            (Fact.TEAM_PAUSED, 'shutdown', [''] * bool(duty.pause)),
            (Fact.SHUT_DOWN, 'shutdown', [''] * bool(duty.shutdown)),
            (Fact.OFF_THE_FLOOR, 'clear_floor', self.subjects(Fact.SILENT) - ledger.floor.keys()),
            (Fact.EVACUATING, 'evacuate', [''] * duty.is_evacuating),
            (Fact.PAUSED, 'pause_robot', duty.paused),
            *(
                (Fact.TAKEN, operation, [*filter(duty.control_of, self.bodies)])
                for operation in ('take_control', 'help_take', 'help_take_over')
            ),
            (Fact.SENT_HOME, 'send_home', duty.at_home),
            (Fact.DISMISSED, 'leave', [*filter(self.orders.is_dismissed, self.bodies)]),
            (Fact.CLOSED, 'close_lane', [lane_name(*ends) for ends in ledger.closed_lanes]),
            (
                Fact.INTERRUPTED,
                'interrupt',
                [k for k, x in self.tasks.items() if x.is_interrupted],
            ),
        )
        accepted = self.orders.take_accepted()  # These may have ended again between two looks.
        for fact, operation, subjects in recorded:
            yield from ((fact, one) for kind, one in accepted if kind == operation)
            yield from ((fact, one) for one in subjects if self.orders.has(operation, one))
        for name in self.vehicles.keys() & duty.paused:  # The team pauses it for a load on board.
            carries = (x for x in ledger.tasks.values() if x.spec.robot == name and x.is_loaded)
            if any(x.state in (TaskState.FAILED, TaskState.CANCELLED) for x in carries):
                yield Fact.PAUSED, name
        for ends in ledger.closed_lanes:
            if not {*ends}.isdisjoint(duty.sites.former_names.values() if duty.sites else ()):
                yield Fact.CLOSED, lane_name(*ends)  # The order had other names.
