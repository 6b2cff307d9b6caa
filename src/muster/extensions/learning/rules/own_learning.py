# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Measures a robot's own tasks for its learner, and sends its updates to the leader."""

from __future__ import annotations

import dataclasses
import math
from dataclasses import dataclass

import scipy
from msgspec.structs import replace

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.events import SkillEnded
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.roster import Roster
from muster.core.coordinator.base.running import Running
from muster.core.coordinator.base.sites import is_behind
from muster.core.coordinator.leader.hidden_loads import speed_of_row
from muster.core.ledger.features import Feature
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.loads.table import Location
from muster.core.load_kinds import leg_speeds
from muster.core.services.learning.types import model
from muster.core.services.learning.types.corrections import Corrections
from muster.core.services.learning.types.model import Update, key, parts, stated_as
from muster.core.services.learning.types.records import LOAD_KG, Job, Memory, Record, load_of
from muster.core.types import (
    TEAM,
    HiddenLoads,
    Instant,
    Outcome,
    Pace,
    Pose2D,
    RobotId,
    RobotReport,
    TaskSpec,
)
from muster.core.waits import Wait, WaitKind
from muster.extensions.learning.rules.averaging import sampled
from muster.extensions.learning.rules.learner import Learner
from muster.extensions.learning.rules.rounds import ROUND_S
from muster.extensions.learning.rules.status import Comparison, Learning
from muster.extensions.learning.rules.training import OwnTraining

REPEATS = 3
"""Rounds in which the same update is sent, in case it is lost."""
HALF_LIFE_S = 600.0
"""[s] without work after which a robot's update counts half."""
GAUGE_STEPS = 4
"""Times that the battery's reading must change during a task for its energy to count."""
SHORT_CUT = 0.5
"""Share of the planned route below which only the walked part counts. Otherwise one short cut
would pass for a high speed, and the robot would begin tasks that its battery cannot last for."""


@dataclass
class _Measurement:
    running: Running
    job: Job | None
    """None if the task says nothing about ordinary work."""
    began_at: float
    first: RobotReport
    battery: float
    pose: Pose2D
    time_epoch: int
    gauge_steps: int = 0
    walked_m: float = 0.0


class OwnLearning:
    """For the life of a robot's process."""

    def __init__(self, config: CoordinatorConfig, ledger: Ledger, outbox: Outbox) -> None:
        self.pace: Pace | None = None
        self.margin = 1.0
        """How many times longer than the median `pace` takes a walk to last."""
        self._config = config
        self._ledger = ledger
        self._outbox = outbox
        self.training = OwnTraining(config, ledger, outbox)
        self._roster = Roster(config, ledger)
        motion = config.own_motion
        kind = config.robot_kind.replace('|', ' ')[:64]
        self._learner = Learner(kind + stated_as(motion.speed, motion.walking_w))
        self._deviations = float(scipy.special.ndtri(config.auction.duration_quantile))
        self._measurement: _Measurement | None = None
        self._learned_at = 0.0
        self._round = -1
        self._told: object = None
        self._repeats = 0
        self._is_enabled = False
        self._status: Learning | None = None

    @property
    def status(self) -> Learning | None:
        """Stated against learned values; None until all robots of the team can learn."""
        if self._status is None and self._is_enabled:
            self._status = self._compare()
        return self._status

    @property
    def memory(self) -> Memory | None:
        """For the robot's own disk."""
        return self._learner.memory

    def recall(self, memory: Memory) -> None:
        """Take the records from the robot's disk."""
        self._learner.recall(memory)
        self._refresh()

    def sensed(self, report: RobotReport, cause: Wait | None = None) -> None:
        """Discard the measurement after a fall, a change of health, or a delay by a person."""
        if (now := self._measurement) is not None:
            is_delayed = cause is not None and cause.kind is WaitKind.PERSON
            if report.has_fallen or report.mode != now.first.mode or is_delayed:
                now.job = None
            now.gauge_steps += report.is_battery_known and report.battery != now.battery
            now.battery = report.battery
            now.walked_m += _floor_m(now.pose, report.pose)
            now.pose = report.pose

    def ended(self, event: SkillEnded, now: Instant) -> None:
        """Learn from an attempt that succeeded and that nobody tried to stop."""
        done = self._measurement
        if done is None or done.job is None or not self._is_enabled:
            return
        running, job = done.running, done.job
        if (running.task_id, running.attempt) != (event.task_id, event.attempt):
            return
        done.job = None
        # A correction of team time would pass for part of the task's duration.
        is_timed = done.time_epoch == self._ledger.time_epoch
        if event.outcome is not Outcome.SUCCEEDED or running.stopping_because or not is_timed:
            return
        joules = (done.first.battery - done.battery) * self._config.own_motion.battery_j
        is_read = done.first.is_battery_known and done.gauge_steps >= GAUGE_STEPS
        joules = joules - running.spec.energy_j if is_read else 0.0
        job = self._as_walked(job, done.walked_m)
        self._learner.add(Record(job, now.node - done.began_at, joules))
        self._learned_at = now.work
        self._refresh()

    def tick(
        self, running: Running | None, report: RobotReport, leader: RobotId, now: Instant
    ) -> None:
        """Follow the ledger and the body, and take part in a round if sampled."""
        # First, since the team may begin to learn while a task is under way.
        if running is None:
            self._measurement = None
        elif self._measurement is None or self._measurement.running is not running:
            job, epoch = self._job(running, report), self._ledger.time_epoch
            self._measurement = _Measurement(
                running, job, now.node, report, report.battery, report.pose, epoch
            )
        if self._measurement is not None and self._is_held(self._measurement):
            self._measurement.job = None
        self._is_enabled = self._is_enabled or self._ledger.all_have(Feature.LEARNING)
        if not self._is_enabled:
            return
        if self._ledger.learned is not self._learner.team:
            self._learner.follow(self._ledger.learned)
            self._refresh()
        # Updates leave in the middle of a round, when the leader's last decision has arrived.
        if leader and (number := round(now.node / ROUND_S)) != self._round:
            self._round = number
            self._take_part(leader, now)

    def _as_walked(self, job: Job, walked_m: float) -> Job:
        """The job with shorter legs, if the body has left out most of its route."""
        if walked_m >= SHORT_CUT * sum(job.legs_s) * job.speed:
            return job
        # The stated times also include lifts and slow areas, so the route itself is measured.
        legs = map(self._config.roadmap.route, job.poses, job.poses[1:])
        route = [job.poses[0], *(pose for leg in legs for pose in leg)]
        route_m = sum(map(_floor_m, route, route[1:]))
        share = walked_m / route_m if walked_m < SHORT_CUT * route_m else 1.0
        return dataclasses.replace(job, legs_s=tuple(share * one for one in job.legs_s))

    def _is_held(self, measurement: _Measurement) -> bool:
        """Whether the attempt waits for people or for a change of the site, or a load slows it."""
        duty, config = self._ledger.duty, self._config
        asked, running = duty.help_for(config.me), measurement.running
        return (
            config.me in duty.paused
            or is_behind(config, self._ledger)
            or (asked is not None and asked.task_id == running.task_id)
            or (bool(config.load_kinds) and self._has_slow_load(running.spec))
        )

    def _has_slow_load(self, spec: TaskSpec) -> bool:
        kinds, me, ledger = self._config.load_kinds, self._config.me, self._ledger
        hidden = ledger.duty.hidden_loads or HiddenLoads()
        return (
            bool(leg_speeds(kinds, spec))
            or me in hidden.aboard
            or any(
                row.name in hidden.packed or math.isfinite(speed_of_row(kinds, ledger, row))
                for row in ledger.loads.held_by(Location.ROBOT, me)
            )
        )

    def _refresh(self) -> None:
        self.pace = self._learner.pace(self._deviations)
        median = self._learner.pace(0.0)
        self.margin = self.pace.time / median.time if self.pace and median else 1.0
        self._status = None

    def _compare(self) -> Learning:
        config, learner, team = self._config, self._learner, self._learner.team
        motion = config.own_motion
        time, power, spread = (
            math.exp(learner.values.get(key(learner.kind, one), 0.0))
            for one in (model.WALK, model.WALK_POWER, model.SPREAD)
        )
        rows = [
            (config.me, 'speed', 'm/s', motion.speed, motion.speed / time),
            (config.me, 'walking power', 'W', motion.walking_w, motion.walking_w * power),
            (config.me, 'spread of durations', '%', 0.0, 100 * (spread - 1)),
        ]
        learned = Corrections(team)
        for found, value in sorted(team.pooled.items()):
            _, quantity, name = parts(found)
            skill, factor = config.skills.get(name), math.exp(value)
            if quantity == model.SKILL and skill is not None:
                stated_s = skill.duration_s
                rows.append(('', f'{name} time', 's', stated_s, learned.work_s(name, stated_s)))
            elif quantity == model.SKILL_POWER and skill is not None:
                watts = config.motion.idle_w + skill.power_w
                rows.append(('', f'{name} power', 'W', watts, watts * factor))
            elif quantity == model.GIVEN:
                rows.append(('', f'{name} time, where a task states it', '%', 100, 100 * factor))
            elif quantity in model.TURNS:
                where = 'setting out' if quantity == model.TURN_OUT else 'arriving'
                rows.append(('', f'half turn when {where}, as a walk of', 'm', 0, math.pi * value))
            elif quantity in (model.AREA, model.LOAD):
                where = f'in the area at {name}' if name else f'with {LOAD_KG:g} kg'
                rows.append(('', f'walking time {where}', '%', 100, 100 * factor))
        rows += [('', f'version of {name}', '', 0, one.version) for name, one in team.own.items()]
        return Learning(
            number=team.number,
            version=team.version,
            is_frozen=team.is_frozen,
            values=tuple(Comparison(*row[:4], round(row[4], 3)) for row in rows),
            errors=team.errors,
            trained={k: one.weights for k, one in team.own.items() if one.version and one.weights},
        )

    def _take_part(self, leader: RobotId, now: Instant) -> None:
        team = self._learner.team
        if team.is_frozen:
            return
        if (news := (leader, team.number, self._learner.tasks, self.training.count)) != self._told:
            self._told, self._repeats = news, REPEATS
        if self._repeats and self._config.me in sampled(self._roster, self._round):
            self._repeats -= 1
            freshness = 0.5 ** (max(now.work - self._learned_at, 0.0) / HALF_LIFE_S)
            update = self._learner.update(freshness)
            if own := self.training.results():
                empty = Update(
                    number=team.number, version=team.version, resets=team.resets, parameters={}
                )
                update = replace(update or empty, own=own)
            if update is not None:
                self._outbox.send(leader, update)

    def _job(self, running: Running, report: RobotReport) -> Job | None:
        """None for errands, rescues, missions and work with others, which all include waiting."""
        config, spec = self._config, running.spec
        skill = config.skills.get(spec.kind)
        is_special = running.errand or spec.steps or spec.requester == TEAM
        if skill is None or is_special or spec.robots_needed > 1:
            return None
        roadmap, motion = config.roadmap, config.own_motion
        stops = [pose for pose in map(roadmap.pose_of, spec.stops) if pose is not None]
        poses = (report.pose, *stops)
        speed = max(motion.speed * report.speed_factor, 1e-3)
        legs_s = tuple(metres / speed for metres in map(roadmap.distance, poses, stops))
        if not math.isfinite(sum(legs_s)):
            return None
        return Job(
            spec.kind,
            poses,
            legs_s,
            spec.duration_s or skill.duration_s,
            bool(spec.duration_s),
            load_of(spec),
            motion.walking_w,
            motion.idle_w + skill.power_w,
            speed,
        )


def _floor_m(start: Pose2D, end: Pose2D) -> float:
    """[m] between two poses, without a change of level."""
    return math.hypot(end.x - start.x, end.y - start.y)
