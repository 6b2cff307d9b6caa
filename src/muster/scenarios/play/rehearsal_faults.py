# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Injects the failures of a scenario into a rehearsal.

Failures of radios, disks, clocks, processes, batteries and lanes act as they do with physics.
Those that need physics or sensors are replaced by their worst outcome, whatever their severity.
"""

from __future__ import annotations

import itertools
import math
from collections.abc import Callable
from functools import partial
from typing import TypeAlias, TypeVar

from muster.core.site.rules import Lane, lane
from muster.core.types import Pose2D, RobotId, Stop, separation
from muster.runtime.faults.failures import MEND, Failure, severity_of
from muster.runtime.files.scenario_file import Stage
from muster.simulation.coverage import Outage
from muster.simulation.faults import BadWeather, Partition, ThinNetwork
from muster.simulation.given_team import GivenTeamRun

FALLS = frozenset(
    {'push', 'torque_loss', 'locked_joint', 'payload_shift', 'slippery_floor'}
    | {'brown_out', 'thermal_throttle'}
)
"""The robot falls, and is helped up once the failure is over."""
STOPS = frozenset(
    {'fan_failure', 'poisoned_weights', 'model_kill', 'memory_pressure', 'cpu_starvation'}
    | {'sensor_dropout', 'sensor_freeze', 'sensor_bias', 'sensor_noise', 'sensor_nan'}
    | {'sensor_drift'}
)
"""The robot stands, unfit for work, while the failure lasts."""
FAULT_MARK = 'fault: '
"""Begins the line of a trace that tells of an injected fault."""
HOIST_S = 10.0
"""[s] until a fallen robot is helped up."""
COMPANY_M = 3.0
"""[m] within which a robot stands by a fallen one."""
AHEAD_M = 1.5
"""[m] before a robot from which on an obstacle is put on its route."""

Repair: TypeAlias = Callable[[], None]
Item = TypeVar('Item')


class FaultInjector:
    """Begins failures, and ends them after their duration or when their robot is mended."""

    def __init__(self, run: GivenTeamRun, stage: Stage) -> None:
        self._run = run
        self._stage = stage
        self._numbers = itertools.count()
        self._active: dict[int, tuple[Failure, Repair]] = {}

    def inject(self, failure: Failure) -> None:
        run, number = self._run, next(self._numbers)
        robots = ', '.join((failure.robot, *failure.companions))
        lasting = f' for {failure.duration_s:g} s' if failure.duration_s else ''
        run.note(f'{FAULT_MARK}{failure.failure} of {robots}{lasting}')
        repair = self._begin(failure)
        if repair is not None:
            self._active[number] = (failure, repair)
            if failure.duration_s:
                run.agenda.after(failure.duration_s, partial(self._end, number))

    def move(self, robot: RobotId, stop: Stop) -> None:
        """Carry a body to another spot. Its reported pose jumps there."""
        world = self._stage.world
        pose = world.pose_of(stop.place) if stop.place else stop.pose
        body = self._run.terrain.bodies[robot]
        self._run.note(f'{FAULT_MARK}{robot} is carried to ({pose.x:g}, {pose.y:g})')
        self._run.bites['robots moved by hand'] += 1
        pose = Pose2D(pose.x, pose.y, pose.yaw, pose.level or body.pose.level)
        self._run.traffic.appears(robot, pose)
        body.carried_to(pose)

    def _end(self, number: int) -> None:
        if number in self._active:
            failure, repair = self._active.pop(number)
            self._run.note(f'over: {failure.failure} of {failure.robot}')
            repair()

    def _begin(self, failure: Failure) -> Repair | None:
        """Have a failure take effect; returns what ends it, unless it is over at once."""
        run, name, severity = self._run, failure.failure, severity_of(failure)
        robot = run.robots[failure.robot]
        match name:
            case _ if name == MEND:
                for number, (one, _) in list(self._active.items()):
                    if one.robot == failure.robot:
                        self._end(number)
            case _ if name in FALLS:
                run.bites['falls'] += 1
                robot.body.fall()
                help_up = partial(self._help_up, robot.name)
                if name != 'push':
                    return help_up
                run.agenda.after(HOIST_S, help_up)
            case _ if name in STOPS:
                run.bites['robots made unfit'] += 1
                return _add(robot.body.defects, name.replace('_', ' '))
            case 'camera_blackout':
                run.bites['cameras lost'] += 1
                return _add(robot.body.lost_capabilities, 'camera')
            case 'battery_fault':
                run.bites['batteries drained'] += 1
                robot.body.battery.lose(severity)
            case 'process_kill':
                robot.crash()
            case 'process_pause':
                robot.stall()
                return robot.resume
            case 'slow_disk':
                self._set_disks(robot.name, 1e-3 * severity)
                return partial(self._set_disks, robot.name, 0.0)
            case 'dead_spot' | 'roaming':
                outage = Outage.begin(failure, self._stage.world, robot.body.pose, run.agenda.now)
                run.radios.begin(outage)
                return partial(run.radios.end, outage)
            case 'fast_clock' | 'slow_clock':
                run.bites['clocks changed'] += 1
                usual, sign = robot.clock.rate, 1 if name == 'fast_clock' else -1
                self._set_clock(robot.name, 1.0 + sign * severity / 100)
                return partial(self._set_clock, robot.name, usual)
            case 'blocked_aisle' | 'jammed_door':
                return self._block(failure)
            case _:
                return self._disturb_radio(failure, severity)
        return None

    def _disturb_radio(self, failure: Failure, severity: float) -> Repair:
        network, robots = self._run.shared.network, (failure.robot, *failure.companions)
        at, lasts_s = self._run.agenda.now, failure.duration_s or math.inf
        match failure.failure:
            case 'partition':
                return _add(network.partitions, Partition(at, lasts_s, robots))
            case 'message_loss':
                return _add(network.weather, BadWeather(at, lasts_s, severity, 0.0, 0.0, robots))
            case 'message_delay':
                late = BadWeather(at, lasts_s, 0.0, 0.0, 1e-3 * severity, robots)
                return _add(network.weather, late)
            case 'low_bandwidth':
                return _add(network.thin, ThinNetwork(at, lasts_s, 2e3 * severity, robots=robots))
            case 'radio_range' | 'occlusion':
                return _add(
                    network.out_of_reach, lambda a, b: self._is_out_of_reach(failure, a, b)
                )
        raise AssertionError(f'a rehearsal has no rule for the failure {failure.failure}')

    def _is_out_of_reach(self, failure: Failure, sender: RobotId, recipient: RobotId) -> bool:
        if failure.robot not in (sender, recipient):
            return False
        a, b = (self._run.robots[name].body.pose for name in (sender, recipient))
        if failure.failure == 'radio_range':
            return separation(a, b) > severity_of(failure)
        return a.level != b.level or not self._stage.world.is_clear(a, b, 0.0)

    def _help_up(self, robot: RobotId) -> None:
        run = self._run
        body = run.robots[robot].body
        if any(one.robot == robot and one.failure in FALLS for one, _ in self._active.values()):
            return
        bodies = (one.body for one in run.robots.values() if not one.config.profile.is_witness)
        upright = (one for one in bodies if not one.has_fallen)
        has_company = any(separation(one.pose, body.pose) < COMPANY_M for one in upright)
        if has_company or not self._stage.scenario.hoist_needs_company:
            run.note(f'{robot} is helped up')
            body.stand_up()
        else:
            run.agenda.after(1.0, partial(self._help_up, robot))

    def _set_disks(self, robot: RobotId, sync_s: float) -> None:
        for disk in self._run.robots[robot].disks.values():
            disk.sync_s = sync_s

    def _set_clock(self, name: RobotId, rate: float) -> None:
        robot = self._run.robots[name]
        robot.clock = robot.clock.at_rate(rate, self._run.agenda.now)

    def _block(self, failure: Failure) -> Repair | None:
        """Put an obstacle across the middle of a lane. Nobody knows of it before meeting it."""
        ends = lane(*failure.lane) if failure.lane else self._lane_ahead(failure.robot)
        if ends is None:
            self._run.note(f'{failure.failure} has no effect: no lane is near {failure.robot}')
            return None
        a, b = map(self._stage.world.pose_of, ends)
        obstacle = middle(a, b)
        self._run.bites['lanes blocked'] += 1
        self._run.terrain.put(obstacle)
        return partial(self._run.terrain.remove, obstacle)

    def _lane_ahead(self, name: RobotId) -> Lane | None:
        """The next lane of a robot's route; the nearest one if it has no route."""
        robot = self._run.robots[name]
        roadmap, here = robot.config.roadmap, robot.body.pose
        steps = itertools.pairwise((here, *robot.body.path))
        middles = (middle(a, b) for a, b in steps if 0 < separation(a, b) < math.inf)
        spot = next((at for at in middles if separation(at, here) > AHEAD_M), here)
        return next((ends for ends, _ in roadmap.lanes_near(spot, roadmap.access_m)), None)


def middle(a: Pose2D, b: Pose2D) -> Pose2D:
    """Halfway between two poses, facing the second."""
    return Pose2D((a.x + b.x) / 2, (a.y + b.y) / 2, math.atan2(b.y - a.y, b.x - a.x), a.level)


def _add(items: list[Item], item: Item) -> Repair:
    items.append(item)
    return partial(items.remove, item)
