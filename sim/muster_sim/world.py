# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A simulated world as a plain object: commands and requests in, snapshots and events out.

    world = World(read_setup('warehouse'))
    world.command(0, 0.5, 0.0, 0.0)
    world.step()
    print(world.pose(0), world.events())

A step is one tick of 20 ms, at any rate of the policies. Nothing here knows ROS, processes or
the wall clock: the same setup and the same calls give the same bits, in any process.
`stepSimulation` holds Python's interpreter lock, so whoever has other things to do runs this in a
process of its own (physics_process.py). Many worlds for training are in batch.py.

A saved state is valid only in its own process, and restoring replaces the world's parts, so always
reach them through the world.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping
from dataclasses import replace
from random import Random

import numpy as np
from numpy.typing import ArrayLike, NDArray

from muster.core.types import Pose2D
from muster.invariants.deliveries import LoadState
from muster.models.selection.governor import Change
from muster.runtime.faults.failures import Failure
from muster.runtime.files.gait_file import GaitFile
from muster.runtime.files.robots.handling import Mishaps
from muster.runtime.files.world_file import end_of
from muster.runtime.simulators import FOOT_FORCES, PYBULLET, REWINDING, require, why_not
from muster.simulation.bodies.lifts import Lifts, Transfer
from muster_sim import checkpoint, rotations
from muster_sim.bodies.battery import Batteries
from muster_sim.bodies.computers import Computers
from muster_sim.bodies.guides import Guides
from muster_sim.bodies.hoist import Hoist
from muster_sim.bodies.humanoids import Humanoids
from muster_sim.bodies.joint_dynamics import physics_steps
from muster_sim.bodies.kinematics import Kinematics
from muster_sim.bodies.robot_model import FALLEN_TILT, STEPS_PER_TICK, TICK_S, model_of
from muster_sim.events import Event
from muster_sim.failures.injury import Motion
from muster_sim.failures.registry import Failures
from muster_sim.physics.choice import open_engine
from muster_sim.physics.engine import GRAVITY
from muster_sim.requests import GetUp, Grip, Obstruct, PutLoad, Request, Sit
from muster_sim.scene.beams import Beams
from muster_sim.scene.constraints import Constraints
from muster_sim.scene.docks import Docks
from muster_sim.scene.doors import Doors
from muster_sim.scene.ground import Ground
from muster_sim.scene.obstacles import OBSTACLES, Obstacles
from muster_sim.scene.parcels import REACH_M, Hands
from muster_sim.scene.people import People
from muster_sim.scene.scenery import build_scenery
from muster_sim.scene.seats import Seats
from muster_sim.simulation_setup import Setup
from muster_sim.snapshot import Contact, Snapshot
from muster_sim.vehicles.bodies import Vehicles
from muster_sim.verdict import Verdict, refusal
from muster_sim.walking.command_shaper import CommandShaper
from muster_sim.walking.locomotion import Locomotion
from muster_sim.walking.policy_link import policy_links
from muster_sim.walking.timing import subticks_for

Array = NDArray[np.float64]

COMMAND_TIMEOUT_S = Setup.command_timeout_s
"""[s] the default."""
UNATTENDED_S = 3.0
"""[s] without a command after which the body itself sets down what it holds: its software is gone,
or has no use for it, and others must be able to take it."""
COMPANY_M = 3.0
"""[m] to a fallen robot within which another one stands by it."""
STILL_M_S = 0.2
"""[m/s] below which a body stands, though it sways."""
START_JITTER_RAD = 0.02
"""Of each joint, drawn from the seed: identical robots would do identical things."""
BATTERY_TICKS = 5
"""Between two looks at the batteries: they change slowly."""


class World:
    """A floor with what stands and lies on it, and the robots of a team, by their numbers in the
    setup.

    The caller's duties: `command` robots as often as it likes, at least every `command_timeout_s`
    while they should walk; `submit` requests under numbers of its own; `step`; collect the
    `verdicts` and `events` that have come up.
    """

    ticks_per_second = round(1.0 / TICK_S)

    def __init__(self, setup: Setup) -> None:
        dynamic = [(model_of(x.model), x.gait) for x in setup.robots if x.tier == 'dynamic']
        self._subticks = subticks_for(gait or model.gait for model, gait in dynamic)
        needed = max((physics_steps(*one) for one in dynamic), default=STEPS_PER_TICK)
        self._steps = needed + -needed % math.lcm(STEPS_PER_TICK, self._subticks)
        self._step_s = TICK_S / self._steps
        self._step_times = self._step_s * np.arange(self._steps // self._subticks).reshape(
            -1, 1, 1
        )
        self.engine = engine = open_engine(setup, self._step_s)
        self._is_always_stepped = setup.simulator != PYBULLET  # Others may look at its scene.
        self.setup = setup
        self.names = tuple(robot.name for robot in setup.robots)
        with engine.building():
            self._obstacles = Obstacles(engine)
            self._doors = Doors(engine, setup.world)
            self._lifts = Lifts(setup.site or setup.world, setup.world)
            self._people = People(engine, setup.world)
            self._scenery = {} if setup.scene else build_scenery(engine, setup.world)
            self._scenery |= self._obstacles.names | self._doors.names | self._people.names
            self.vehicles = Vehicles(engine, setup.vehicles)
            self._scenery |= self.vehicles.names
            self.robots = Humanoids(engine, setup.robots, Ground(setup.world))
            self._constraints = Constraints(engine)
            self.hands = Hands(
                engine,
                setup.world,
                self.robots,
                self._constraints,
                self.vehicles,
                mishaps=Mishaps(setup.handling, Random(setup.seed)),
                capacities=[robot.most_loads for robot in setup.robots],
            )
            self.beams = Beams(
                engine, setup.world, self.robots, self._constraints, self.hands.bodies
            )
        count = len(setup.robots)
        charge = np.array([robot.charge for robot in setup.robots])
        capacity_j = np.array([setup.battery_j_of(robot) for robot in range(count)])
        self._batteries = Batteries(setup.power, capacity_j, charge)
        self._docks = Docks(setup, self._batteries)
        self.computers = Computers(count, policy_links(setup.robots))
        self.failures = Failures(
            engine,
            self.names,
            self.robots,
            self._batteries,
            self.computers,
            things=len(self.hands.names),
            seed=setup.seed,
        )
        self._still = Motion.of_nobody(*self.robots.angles.shape)
        self.hoist_after_s = setup.hoist_after_s
        self.command_timeout_s = setup.command_timeout_s
        self._guides = Guides(engine, self.robots, self._constraints)
        self._hoist = Hoist(self.robots, self._guides)
        self._seats = Seats(setup.world, self.robots, self._guides)
        self.locomotion = Locomotion(self.robots, self.computers, self._subticks)
        self._kinematics = (
            Kinematics(engine, setup.world, self.robots, setup.robots, World)
            if len(self.robots.kinematic)
            else None
        )
        self._fence()
        pairs = zip(self.robots.gaits, self.robots.models, strict=True)
        self._shaper = CommandShaper([gait or model.gait for gait, model in pairs])
        self._stiff = [
            at
            for at in self.robots.dynamic.tolist()
            if self.robots.gaits[at] or not self.robots.models[at].file.physics_steps
        ]
        self._energy = np.zeros(count)
        self._ticks = 0
        self._commands = np.zeros((count, 3))
        self._commanded_s = np.full(count, -np.inf)
        self._moved_s = np.full(count, -np.inf)
        self._attended_s = np.zeros(count)
        self._fallen_s = np.full(count, np.inf)
        self._verdicts: list[tuple[int, Verdict]] = []
        self._events: list[Event] = []
        self._acceleration = np.tile((0.0, 0.0, GRAVITY), (count, 1))
        self._first = None if why_not(setup.simulator, REWINDING) else self.save()
        if self._first is None:
            self._jitter(setup.seed)
        else:
            self.reset(setup.seed)

    @property
    def time_s(self) -> float:
        """[s] simulated since the start."""
        return self._ticks * TICK_S

    @property
    def is_down(self) -> NDArray[np.bool_]:
        """(n,) robots that lie on the floor or hang in the hoist."""
        return np.isfinite(self._fallen_s)

    def close(self) -> None:
        """Free the physics engine, as garbage collection would. The world cannot be used after
        this."""
        self.engine.close()
        for link in self.computers.policy_links.values():
            link.close()

    def reset(self, seed: int | None = None) -> None:
        """Begin anew, with the setup's seed unless another is given."""
        self.restore(self._first or self.save())
        self._jitter(self.setup.seed if seed is None else seed)

    def _jitter(self, seed: int) -> None:
        random = np.random.default_rng(seed)
        posture = self.robots.posture
        jitter = random.uniform(-START_JITTER_RAD, START_JITTER_RAD, posture.shape)
        for robot in self.robots.dynamic.tolist():
            self.robots.set_joints(robot, posture[robot] + jitter[robot])

    def save(self) -> checkpoint.Checkpoint:
        """Everything that is the case at this moment. Raises ConfigurationError if the simulator
        cannot go back."""
        require(self.setup.simulator, REWINDING)
        return checkpoint.save(vars(self), self.engine)

    def restore(self, saved: checkpoint.Checkpoint) -> None:
        """Go back to a moment of this world. What follows has the same bits as it had then, given
        the same calls."""
        checkpoint.restore(vars(self), self.engine, saved)
        self.failures.refit()

    def command(self, robot: int, vx: float, vy: float, wz: float) -> None:
        """Have a robot walk by this velocity, in its base link frame, until `command_timeout_s`
        from now."""
        if math.isfinite(vx + vy + wz):
            self._commands[robot] = (vx, vy, wz)
            self._commanded_s[robot] = self._attended_s[robot] = self._ticks * TICK_S
            if vx or vy or wz:
                self._moved_s[robot] = self.time_s

    def command_all(self, velocities: ArrayLike) -> None:
        """The same for all robots at once, (n, 3); rows that are not finite are left out."""
        wanted = np.asarray(velocities, float)
        told = np.isfinite(wanted).all(axis=1)
        self._commands[told] = wanted[told]
        self._commanded_s[told] = self._attended_s[told] = self.time_s
        self._moved_s[told & wanted.any(axis=1)] = self.time_s

    def shape_commands(self, gait: GaitFile) -> None:
        """Apply this gait's limits, tracking, drift and dead bands to all robots from now on."""
        self._shaper = CommandShaper([gait] * len(self.robots))

    def use_building(self, doors: Iterable[str], lift: str = '', level: str = '') -> None:
        """Hold automatic doors open for the next seconds, and send a lift to a level."""
        self._doors.hold_open(doors)
        self._lifts.call(lift, level)

    def submit(self, number: int, request: Request) -> None:
        """Ask for something; exactly one verdict with this number comes from some later
        `verdicts`."""
        if isinstance(request, Failure) and (
            why := why_not(self.setup.simulator, request.failure)
        ):
            verdict: Verdict | None = refusal(why)
        elif isinstance(request, Failure):
            verdict = self.failures.begin(number, request, self.is_down)
        elif isinstance(request, Obstruct):
            verdict = self._obstruct(request)
        elif isinstance(request, PutLoad):
            verdict = self._put_load(request)
        elif isinstance(request, GetUp):
            verdict = self._lift(request.robot)
        elif self.is_down[request.robot]:
            verdict = refusal('the robot lies on the floor')
        elif isinstance(request, Sit):
            verdict = self._sit(request)
        else:
            verdict = self._grip(request)
        if verdict is not None:
            self._verdicts.append((number, verdict))

    def verdicts(self) -> list[tuple[int, Verdict]]:
        """Those that have become due since the last call."""
        due, self._verdicts = self._verdicts, []
        return due

    def events(self) -> list[Event]:
        """What has happened since the last call."""
        past, self._events = self._events, []
        return past

    def step(self, ticks: int = 1) -> None:
        """Advance by some ticks of 20 ms."""
        for _ in range(ticks):
            self._tick()

    def pose(self, robot: int) -> Pose2D:
        """Where a robot stands, and which way it faces."""
        x, y, _ = self.robots.position[robot].tolist()
        yaw = rotations.yaw(self.robots.orientation[robot : robot + 1])[0]
        return Pose2D(x, y, float(yaw))

    def snapshot(self, with_joints: bool = True) -> Snapshot:
        """What there is to see after the last tick; without joints it is cheaper for hundreds."""
        robots, batteries = self.robots, self._batteries
        if self._kinematics is not None and with_joints:
            self._kinematics.animate()
            self._seats.animate()
        (parcel_position, parcel_orientation), listed = self.hands.poses(), len(self.hands.names)
        is_holding = np.zeros(len(robots), bool)
        is_holding[self.hands.holders + self.beams.holders] = True
        joints = slice(None) if with_joints else slice(0)
        return Snapshot(
            time_s=self.time_s,
            position=robots.position.copy(),
            orientation=robots.orientation.copy(),
            velocity=robots.velocity.copy(),
            rotation_rate=robots.rotation_rate.copy(),
            acceleration=self._acceleration.copy(),
            angles=robots.angles[:, joints].copy(),
            speeds=robots.speeds[:, joints].copy(),
            torque=robots.torque[:, joints].copy(),
            charge=batteries.charge.copy(),
            power=batteries.power.copy(),
            is_fallen=self.is_down,
            is_holding=is_holding,
            is_sitting=np.array([self._seats.is_sitting(one) for one in range(len(robots))]),
            parcel_position=parcel_position[:listed],
            parcel_orientation=parcel_orientation[:listed],
            brought=np.hstack((parcel_position[listed:], parcel_orientation[listed:])),
            loads=self.loads(),
            voltage=batteries.voltage,
            current=batteries.current,
            temperature_c=batteries.temperature_c.copy(),
            computer_c=self.computers.temperature_c.copy(),
            foot_force=robots.foot_force.copy(),
            sensor_faults=self.failures.injuries.sensor_faults,
            handicaps=self.failures.injuries.handicaps + self.locomotion.handicaps(),
            obstacles=self._obstacles.points(),
            doors=self._doors.opened.copy(),
            people=self._people.poses.copy(),
            lifts_open_at=self._lifts.open_at(),
            vehicles=self.vehicles.poses.copy(),
            vehicles_touched=self.vehicles.has_touched.copy(),
            command_ages=self.time_s - np.column_stack((self._commanded_s, self._moved_s)),
        )

    def loads(self) -> dict[str, LoadState]:
        """Return where all parcels on the site truly are, in the world file's coordinates."""
        stock, found = self.hands.stock, {}
        for number, parcel in enumerate(stock.parcels):
            if number not in stock.absent:
                holder = self.hands.holder_of(number)
                holders = self.beams.holders_of(parcel.name) if holder is None else [holder]
                found[parcel.name] = LoadState(
                    self.setup.layout.in_site(stock.pose(number)),
                    tuple(self.names[robot] for robot in holders),
                    end_of(parcel) if parcel.carriers > 1 else 0.0,
                )
        return found

    def contacts(self) -> set[Contact]:
        """Who touches what besides the floor at this moment. Kinematic robots feel nothing."""
        require(self.setup.simulator, FOOT_FORCES)
        robots = self.robots
        others = self._scenery | {body: f'robot {at}' for at, body in enumerate(robots.bodies)}
        return {
            Contact(index, robots.link_name(index, link), others[body])
            for index in robots.dynamic.tolist()
            for link, body in self.engine.contacts(robots.bodies[index])
            if body in others and body != robots.bodies[index]
        }

    def _tick(self) -> None:
        self._notice_falls()
        now_s = self.time_s
        self._people.tick(now_s, self.robots.position[:, :2])
        for robot in self.hands.holders + self.beams.holders:
            is_unattended = now_s - self._attended_s[robot] > UNATTENDED_S
            if is_unattended and not self.setup.handling.holds_on:
                self._happen(robot, 'sets_down', self._set_down(robot, is_told=False))
        is_told = now_s - self._commanded_s <= self.command_timeout_s
        asked = self._shaper.limited(self._commands, self.locomotion.speed_factor())
        asked *= is_told[:, np.newaxis]
        for robot in self._seats.taken:
            if asked[robot].any():
                self._seats.rise(robot)
            asked[robot] = 0.0
        power = np.zeros(len(self.robots))
        sensed, motion = self.failures.sense(TICK_S / self._subticks), self._still
        if len(self.robots.dynamic):
            power[self.robots.dynamic], motion = self._drive(asked, sensed)
        elif self._is_always_stepped or self.hands.is_busy or self.beams.holders:
            for _ in range(self._steps):
                self.engine.step()
        self._verdicts += self.failures.tick(motion)
        for injury in self.failures.end():
            self._happen(injury.robot, 'recovers', injury.name)
        self.computers.network_flaws = self.failures.injuries.network_flaws
        self.computers.impair(self.failures.injuries.starved_share)
        self.computers.tick(self.failures.injuries.computer_c)
        for robot, change in self.locomotion.changes():
            self._happen(robot, 'walks_by', f'{change.after}: {change.why}', change)
        self._ticks += 1
        if self._kinematics is not None:
            asked[self._batteries.is_empty] = 0.0
            seen = self.hands.holders + self.beams.holders
            if self._is_always_stepped:
                seen = self.robots.kinematic.tolist()
            self._kinematics.tick(asked * self._shaper.tracking, seen)
            power[self.robots.kinematic] = self._kinematics.power()
        if self._doors.tick(TICK_S, self.robots.position):
            self._fence()
        for transfer in self._lifts.tick(TICK_S):
            self._transfer(transfer)
        self.vehicles.tick(TICK_S, self.robots.bodies, self.robots.position)
        self.hands.tick(TICK_S)
        self.beams.tick(TICK_S)
        for robot in self._hoist.tick(TICK_S) + self._seats.tick(TICK_S):
            self._fallen_s[robot] = np.inf
            self.locomotion.restart(robot)
            self._happen(robot, 'stands')
        self._energy += TICK_S * power
        if self._ticks % BATTERY_TICKS == 0:
            period_s = BATTERY_TICKS * TICK_S
            added_ohm = self.failures.injuries.added_ohm
            supplied = self._docks.supply(self.robots.position, self.is_down, self.time_s)
            self._batteries.drain(self._energy / period_s, period_s, supplied, added_ohm)
            self._energy[:] = 0.0

    def _transfer(self, transfer: Transfer) -> None:
        """Move the robots and parcels in a lift's cabin, with their velocities."""
        robots = self.robots
        riders = transfer.takes(robots.position)
        parcels = [self.hands.bodies[parcel] for parcel in transfer.takes(self.hands.poses()[0])]
        for body in (*(robots.bodies[robot] for robot in riders), *parcels):
            self.engine.shift(body, transfer.shift.tolist())
        robots.position[riders, :2] += transfer.shift
        if self._kinematics is not None:
            self._kinematics.shift(riders, transfer.shift)

    def _drive(self, asked: Array, sensed: Mapping[str, Array]) -> tuple[Array, Motion]:
        """The physics steps of one tick; returns the power (dynamic,) [W] drawn in it, and how
        everybody moved."""
        robots = self.robots
        before = robots.turn @ robots.velocity[:, :, np.newaxis]
        asked = self._shaper.compensated(asked, robots.velocity, robots.rotation_rate)
        motion = self._drive_subtick(asked, sensed)
        for _ in range(self._subticks - 1):
            later = self._drive_subtick(asked, self.failures.sense(TICK_S / self._subticks))
            motion = replace(
                later,
                demanded=np.maximum(motion.demanded, later.demanded),
                applied=np.maximum(motion.applied, later.applied),
            )
        gained = robots.turn @ robots.velocity[:, :, np.newaxis] - before
        gained[:, 2] += GRAVITY * TICK_S
        self._acceleration = (gained.transpose(0, 2, 1) @ robots.turn)[:, 0] / TICK_S
        rows = robots.rows
        return self._batteries.model.power(robots.torque[rows], robots.speeds[rows]), motion

    def _drive_subtick(self, asked: Array, sensed: Mapping[str, Array]) -> Motion:
        """Call the policies that are due, and run the physics steps of one subtick.

        The joint controllers are springs and dampers. The engine has the dampers; the springs'
        torques are computed here for all steps at once, of angles that go on as they do now. That
        is unstable with stiff joints, so a robot is read before every step unless its model's own
        gait and `physics_steps` apply.
        """
        robots, injuries = self.robots, self.failures.injuries
        answers = self.locomotion.targets(asked, sensed)
        targets = self.locomotion.arrived(injuries.late_ticks)
        stiffness = robots.stiffness
        limit = robots.effort_limit * injuries.torque_scale
        limit *= self._batteries.torque_share[:, np.newaxis]
        led = self._guides.led
        if led or self.is_down.any():
            stiffness, targets = stiffness.copy(), targets.copy()
            for robot in led:
                targets[robot] = self._guides.targets(robot)
            self._seats.relax(stiffness)
            for robot in np.flatnonzero(self.is_down).tolist():
                if robot not in led:
                    stiffness[robot] = 0.0
        braking = robots.damping * robots.speeds
        demanded = stiffness * (targets - robots.angles) - braking
        demanded = demanded - self._step_times * (stiffness * robots.speeds)
        for robot, lag in self.locomotion.lags():
            if robot not in led:
                demanded[:, robot] += stiffness[robot] * lag.repeat(len(demanded) // len(lag), 0)
        torque = np.minimum(demanded, limit)
        torque = np.maximum(torque, -limit, out=torque)
        efforts = torque + braking
        for step in range(len(efforts)):
            for robot in self._stiff if step else ():
                angles, speeds = robots.read_joints(robot)
                expected = robots.angles[robot] + self._step_times[step, 0] * robots.speeds[robot]
                damper = robots.damping[robot] * speeds
                demanded[step, robot] += stiffness[robot] * (expected - angles)
                demanded[step, robot] += braking[robot] - damper
                torque[step, robot] = demanded[step, robot].clip(-limit[robot], limit[robot])
                efforts[step, robot] = torque[step, robot] + damper
            robots.apply(efforts[step, robots.rows].tolist())
            self.failures.before_step(self._step_s)
            self.engine.step()
        robots.read()
        robots.torque = torque[-1]
        return Motion(
            demanded=np.abs(demanded).max(axis=0),
            applied=np.abs(torque).max(axis=0),
            limit=limit,
            answers=answers,
            targets=targets,
            foot_force=robots.foot_force.copy(),
            is_down=self.is_down,
        )

    def _notice_falls(self) -> None:
        robots, is_down = self.robots, self.is_down
        is_low = robots.position[:, 2] - robots.ground < robots.fallen_height
        has_fallen = is_low | (robots.turn[:, 2, 2] < FALLEN_TILT)
        for robot in np.flatnonzero(has_fallen & ~is_down).tolist():
            self._fallen_s[robot] = self.time_s
            self._happen(robot, 'fell')
            name = self.hands.drop(robot) or self.beams.drop(robot)
            if name:
                self._happen(robot, 'drops', name)
        if self.hoist_after_s <= 0.0 or not is_down.any():
            return
        for robot in np.flatnonzero(self.time_s - self._fallen_s >= self.hoist_after_s).tolist():
            if self._has_company(robot):
                self._lift(robot)

    def _lift(self, robot: int) -> Verdict:
        if not self.is_down[robot]:
            return refusal('the robot has not fallen')
        if not self._hoist.is_lifting(robot):
            if not self._hoist.start(robot):
                return refusal('another robot is too close; send that one away first')
            self._happen(robot, 'is_lifted')
        return Verdict(True, True, 'the hoist lifts it')

    def _has_company(self, robot: int) -> bool:
        """Somebody stands by a robot that has fallen, if that is asked for."""
        offset = (self.robots.position - self.robots.position[robot])[:, :2]
        is_near = (np.hypot(*offset.T) < COMPANY_M) & ~self.is_down
        is_still = np.hypot(*self.robots.velocity[:, :2].T) < STILL_M_S
        return not self.setup.hoist_needs_company or bool((is_near & is_still).any())

    def _obstruct(self, request: Obstruct) -> Verdict:
        if request.obstacle not in OBSTACLES:
            return refusal(f'no obstacle {request.obstacle!r}; there are {", ".join(OBSTACLES)}')
        is_door = request.obstacle == 'jammed_door' and self._doors.jam(request.at)
        self._obstacles.put(request.obstacle, None if is_door else request.at)
        self._fence()
        return Verdict(True, True, OBSTACLES[request.obstacle].what)

    def _put_load(self, request: PutLoad) -> Verdict:
        name, at, ground_m = request.name, request.at, 0.0
        if not name or (at is None and self.hands.stock.number_of(name) is None):
            return refusal(f'no load {name!r} is on the site; give it a name and a place first')
        for robot in self.beams.holders_of(name):
            self.beams.drop(robot)
        if at is not None:
            at = Pose2D(at.x + self.setup.layout.offset(at.level), at.y, at.yaw)
            ground_m = float(Ground(self.setup.world).height(np.array([(at.x, at.y)]))[0])
        self.hands.put(name, at, ground_m)
        return Verdict(True, True, f'{name} is {"gone" if at is None else "in its place"}')

    def _fence(self) -> None:
        """Have kinematic robots stop before what is in the way at present."""
        if self._kinematics is not None:
            boxes = (*self._obstacles.boxes(), *self._doors.boxes())
            self._kinematics.fence(self.setup.world, boxes)

    def _grip(self, grip: Grip) -> Verdict:
        self._attended_s[grip.robot] = self.time_s
        if grip.closes:
            name = self.beams.take(grip.robot) or self.hands.take(grip.robot, grip.target)
            if name:
                self._happen(grip.robot, 'takes', name)
                return Verdict(True, True, f'holds {name}')
            return self._open(grip.robot)
        name = self._set_down(grip.robot, target=grip.target)
        if name:
            self._happen(grip.robot, 'sets_down', name)
        return Verdict(True, bool(name), f'sets {name} down' if name else 'holds nothing')

    def _sit(self, request: Sit) -> Verdict:
        if not request.sits:
            self._seats.rise(request.robot)
            return Verdict(True, True, 'gets up')
        if self.robots.models[request.robot].file.seat is None:
            return refusal('its robot model cannot sit; give the model file a `seat`')
        if self._seats.sit(request.robot):
            return Verdict(True, True, 'sits down')
        return refusal('there is nothing to sit on behind the robot')

    def _open(self, robot: int) -> Verdict:
        door, gives_way = self._doors.pull(self.robots.position[robot, :2])
        if gives_way:
            self._happen(robot, 'opens', door)
            return Verdict(True, True, f'opens {door}')
        if door:
            return refusal(f'{door} is jammed')
        return refusal(
            f'no parcel lies within {REACH_M} m, or nobody has its other end; and no door to open'
        )

    def _set_down(self, robot: int, is_told: bool = True, target: str = '') -> str:
        """What a robot begins to set down, or ''."""
        return self.hands.set_down(robot, is_told, target) or self.beams.set_down(robot)

    def _happen(
        self, robot: int, kind: str, detail: str = '', change: Change | None = None
    ) -> None:
        self._events.append(Event(self.time_s, robot, kind, detail, change))
