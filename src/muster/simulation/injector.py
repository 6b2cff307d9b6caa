# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The table of faults: what each one does to a team in virtual time, and what ends it.

Drawn schedules, scenarios, shifts and tests all use it. A `Failure` of a scenario is converted to
the fault of `muster.simulation.faults` that means the same, if there is one. The rows for
processes, disks and the network are in `computer_faults`.
"""

from __future__ import annotations

import itertools
import math
from collections.abc import Callable, Sequence
from functools import partial
from typing import Any

from muster.core.site.rules import Lane, lane
from muster.core.types import Pose2D, RobotId, separation
from muster.execution.senses.inputs import ODOMETRY
from muster.execution.skills import CAMERA
from muster.extensions.vehicles.simulation.faults import FleetFault, VehicleHalt
from muster.extensions.vehicles.simulation.fleet import Fleet
from muster.runtime.faults.failures import (
    FALLS,
    INPUT_FAILURES,
    INPUTS,
    MEND,
    STANDS,
    WITHOUT_PHYSICS,
    Failure,
    severity_of,
)
from muster.simulation import faults
from muster.simulation.bodies.inputs import InputFault
from muster.simulation.bodies.kinematic import KinematicBody
from muster.simulation.bodies.terrain import Terrain
from muster.simulation.computer_faults import AnyFault, ComputerFaults, Repair, add_until_repaired
from muster.simulation.coverage import Outage
from muster.simulation.operators.foreman import Foreman
from muster.simulation.radios import Radios
from muster.simulation.robot import SimulatedRobot, Surroundings

FAULT_MARK = 'fault: '
"""Begins the line of a trace that tells of an injected fault."""
HOIST_S = 10.0
"""[s] until a fallen robot is helped up."""
COMPANY_M = 3.0
"""[m] within which a robot stands by a fallen one."""
AHEAD_M = 1.5
"""[m] before a robot from which on an obstacle is put on its route."""
RELEASE_S = 5.0
"""[s] after which an operator looks whether a released vehicle goes on."""


class FaultInjector(ComputerFaults[SimulatedRobot]):
    """Adds the faults of bodies, buildings and vehicles, and the orders of operators."""

    def __init__(
        self,
        shared: Surroundings,
        terrain: Terrain,
        schedule: Sequence[faults.Fault],
        fleet: Fleet | None,
    ) -> None:
        super().__init__(shared.agenda, shared.network, shared.robots, shared.note)
        self.shared, self.terrain, self.schedule, self.fleet = shared, terrain, schedule, fleet
        self.hoist_needs_company = False
        self.radios = Radios(shared, terrain)
        self.further_rows: dict[type, Callable[[Any], Repair | None]] = {}
        """What begins each kind of fault that only muster's tests of itself use."""
        self._foreman = Foreman(shared)

    def inject(self, fault: AnyFault) -> None:
        """Have a fault begin now, whatever its time."""
        if isinstance(fault, Failure):
            robots = ', '.join((fault.robot, *fault.companions))
            lasting = f' for {fault.duration_s:g} s' if fault.duration_s else ''
            self.shared.note(f'{FAULT_MARK}{fault.failure} of {robots}{lasting}')
        else:
            self.shared.note(f'fault {fault}')
        self._keep(fault, self._begin(_converted(fault, self._agenda.now)))

    def stop_vehicle(self, vehicle: RobotId, is_stopped: bool = True) -> None:
        """Press or release an operator's emergency stop, which every robot hears."""
        for robot in self._robots.values():
            robot.stop_vehicle(vehicle, is_stopped)

    def _begin(self, fault: AnyFault) -> Repair | None:
        robots, building = self._robots, self.terrain.building
        match fault:
            case faults.BodyFault(robot=name):
                self.shared.bites['falls'] += 1
                robots[name].body.fall()
                return robots[name].body.stand_up
            case faults.SilentBuilding():
                building.is_silent = True
                return partial(setattr, building, 'is_silent', False)
            case faults.LiftRecall():
                building.recall(fault.lift, fault.level)
                return partial(building.recalled.discard, fault.lift)
            case VehicleHalt(is_emergency=True):
                self.stop_vehicle(fault.vehicle)
                return partial(self._release_vehicle, fault.vehicle)
            case faults.TeamPause() | faults.HomeStay() | faults.Pinning() | VehicleHalt():
                self._foreman.give(fault)
            case Failure(failure='blocked_aisle' | 'jammed_door'):
                return self._block(fault)
            case Failure(failure=kind) if kind in INPUT_FAILURES:
                return self._fail_input(robots[fault.robot], fault)
            case Failure():
                return self._hit(robots[fault.robot], fault)
            case _ if isinstance(fault, FleetFault):
                assert self.fleet is not None, 'the team has no vehicles'
                return self.fleet.inflict(fault)
            case _:
                return self.further_rows.get(type(fault), super()._begin)(fault)
        return None

    def _hit(self, robot: SimulatedRobot, failure: Failure) -> Repair | None:
        """The rows for the failures of one robot that no drawn schedule contains."""
        bites = self.shared.bites
        match name := failure.failure:
            case _ if name == MEND:
                self.end(lambda one: isinstance(one, Failure) and one.robot == robot.name)
            case _ if WITHOUT_PHYSICS.get(name) == FALLS:
                self._begin(faults.BodyFault(self._agenda.now, math.inf, robot.name))
                if name != 'push':
                    return partial(self._help_up, robot.name)
                self._agenda.after(HOIST_S, partial(self._help_up, robot.name))
            case _ if WITHOUT_PHYSICS.get(name) == STANDS:
                bites['robots made unfit'] += 1
                return add_until_repaired(robot.body.defects, name.replace('_', ' '))
            case 'camera_blackout':
                bites['cameras lost'] += 1
                return add_until_repaired(robot.body.lost_capabilities, 'camera')
            case 'battery_fault':
                bites['batteries drained'] += 1
                robot.body.battery.lose(severity_of(failure))
            case 'process_kill' | 'power_loss':
                robot.crash(loses_power=name == 'power_loss')
            case 'dead_spot' | 'roaming':
                outage = Outage.begin(
                    failure, self.terrain.world, robot.body.pose, self._agenda.now
                )
                self.radios.begin(outage)
                return partial(self.radios.end, outage)
            case 'radio_range' | 'occlusion':
                return add_until_repaired(
                    self.shared.network.out_of_reach,
                    lambda a, b: self._is_out_of_reach(failure, a, b),
                )
            case 'fast_clock' | 'slow_clock':
                bites['clocks changed'] += 1
                usual, sign = robot.clock.rate, 1 if name == 'fast_clock' else -1
                self._set_clock(robot, 1.0 + sign * severity_of(failure) / 100)
                return partial(self._set_clock, robot, usual)
            case _:
                raise AssertionError(f'the table of faults has no row for {name}')
        return None

    def _fail_input(self, robot: SimulatedRobot, failure: Failure) -> Repair | None:
        sensor, kind, amount = failure.sensor or INPUTS[0], failure.failure, severity_of(failure)
        sensor = CAMERA if kind == 'camera_turned' else sensor
        fault = InputFault(
            is_silent=kind == 'input_silent',
            is_frozen=kind == 'input_frozen',
            delay_s=amount if kind == 'input_late' else 0.0,
            clock_behind_s=amount if kind == 'input_other_clock' else 0.0,
            turned_rad=amount if kind == 'camera_turned' else 0.0,
            on_effect=partial(self.shared.bites.update, [f'readings spoilt: {sensor}']),
        )
        name, body = ODOMETRY if sensor == INPUTS[0] else sensor, robot.body
        repair = body.fail_input(name, fault) if isinstance(body, KinematicBody) else None
        if repair is None:
            self.shared.note(f'{kind} has no effect: {robot.name} has no input {sensor}')
        else:
            self.shared.bites[f'inputs failed: {kind}'] += 1
        return repair

    def _release_vehicle(self, vehicle: RobotId, is_repeat: bool = False) -> None:
        """Release a stop, and again whenever the vehicle is found stopped with no stop pressed."""
        now, record = self._agenda.now, self.shared.newest().vehicles.get(vehicle)
        assert self.fleet is not None
        halts = (x for x in self.schedule if isinstance(x, VehicleHalt) and x.vehicle == vehicle)
        is_pressed = any(one.at <= now < one.at + one.lasts_s - 0.001 for one in halts)
        is_paused = self.fleet.vehicles[vehicle].is_paused and not (record and record.halt)
        if not is_repeat:
            self.shared.bites['emergency stops of vehicles'] += bool(record and record.is_stopped)
        if not is_pressed and (not is_repeat or is_paused or (record and record.is_stopped)):
            self.stop_vehicle(vehicle, False)
        self._agenda.after(RELEASE_S, partial(self._release_vehicle, vehicle, is_repeat=True))

    def _is_out_of_reach(self, failure: Failure, sender: RobotId, recipient: RobotId) -> bool:
        if failure.robot not in (sender, recipient):
            return False
        a, b = (self._robots[name].body.pose for name in (sender, recipient))
        if failure.failure == 'radio_range':
            return separation(a, b) > severity_of(failure)
        return a.level != b.level or not self.terrain.world.is_clear(a, b, 0.0)

    def _help_up(self, robot: RobotId) -> None:
        failures = (one for one, _ in self._active.values() if isinstance(one, Failure))
        if any(
            one.robot == robot and WITHOUT_PHYSICS.get(one.failure) == FALLS for one in failures
        ):
            return
        bodies = (one.body for one in self._robots.values() if not one.config.profile.is_witness)
        body, upright = self._robots[robot].body, (one for one in bodies if not one.has_fallen)
        has_company = any(separation(one.pose, body.pose) < COMPANY_M for one in upright)
        if has_company or not self.hoist_needs_company:
            self.shared.note(f'{robot} is helped up')
            body.stand_up()
        else:
            self._agenda.after(1.0, partial(self._help_up, robot))

    def _set_clock(self, robot: SimulatedRobot, rate: float) -> None:
        robot.clock = robot.clock.at_rate(rate, self._agenda.now)

    def _block(self, failure: Failure) -> Repair | None:
        """Put an obstacle across the middle of a lane. Nobody knows of it before meeting it."""
        ends = lane(*failure.lane) if failure.lane else self._lane_ahead(failure.robot)
        if ends is None:
            self.shared.note(f'{failure.failure} has no effect: no lane is near {failure.robot}')
            return None
        a, b = map(self.terrain.world.pose_of, ends)
        obstacle = middle(a, b)
        self.shared.bites['lanes blocked'] += 1
        self.terrain.put(obstacle)
        return partial(self.terrain.remove, obstacle)

    def _lane_ahead(self, name: RobotId) -> Lane | None:
        """The next lane of a robot's route; the nearest one if it has no route."""
        robot = self._robots[name]
        roadmap, here = robot.config.roadmap, robot.body.pose
        steps = itertools.pairwise((here, *robot.body.path))
        middles = (middle(a, b) for a, b in steps if 0 < separation(a, b) < math.inf)
        spot = next((at for at in middles if separation(at, here) > AHEAD_M), here)
        return next((ends for ends, _ in roadmap.lanes_near(spot, roadmap.access_m)), None)


def _converted(given: AnyFault, now: float) -> AnyFault:
    """Return the fault that a failure stands for, or else what was given."""
    if not isinstance(given, Failure):
        return given
    span, robots = (now, given.duration_s or math.inf), (given.robot, *given.companions)
    match given.failure:
        case 'process_pause':
            return faults.Stall(*span, given.robot)
        case 'slow_disk':
            return faults.SlowDisk(*span, robots, 1e-3 * severity_of(given))
        case 'partition':
            return faults.Partition(*span, robots)
        case 'message_loss':
            return faults.BadWeather(*span, severity_of(given), 0.0, 0.0, robots)
        case 'message_delay':
            return faults.BadWeather(*span, 0.0, 0.0, 1e-3 * severity_of(given), robots)
        case 'low_bandwidth':
            return faults.ThinNetwork(*span, 2e3 * severity_of(given), robots=robots)
    return given


def middle(a: Pose2D, b: Pose2D) -> Pose2D:
    """Halfway between two poses, facing the second."""
    return Pose2D((a.x + b.x) / 2, (a.y + b.y) / 2, math.atan2(b.y - a.y, b.x - a.x), a.level)
