# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A simulated team that a test drives, and breaks on purpose.

A wait without a timeout, such as an event stream, runs the clock as fast as the computer can.
`transport(rate=10)` limits that to ten simulated seconds in a real one.
"""

from __future__ import annotations

import contextlib
import logging
import math
import os
import warnings
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from functools import cached_property
from typing import Any

from muster.client.blocking import Client
from muster.client.errors import NoTeamError, WaitTimeoutError
from muster.core.loads import LIES_AT_M
from muster.core.types import ConfigurationError, Pose2D, RobotId, separation
from muster.dashboard.fallbacks import Fallback
from muster.execution.skills import SkillFactory
from muster.runtime.faults.failures import Failure
from muster.runtime.files.robots.handling import (
    FAILED_GRASPS,
    SLIPS,
    WRONG_GRASPS,
    handling_of,
)
from muster.runtime.files.scenario_file import (
    LEADER,
    Scenario,
    Stage,
    StopEntry,
    failure_offences,
    move_offences,
    read_scenario,
    spot_of,
    stop_of,
)
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team
from muster.scenarios.play.rehearsal import LOOK_S, Rehearsal
from muster.scenarios.play.slow_heartbeats import fault_error, require_no_faults
from muster.scenarios.virtual.transport import VirtualTransport
from muster.simulation.bodies.battery import G1_BATTERY
from muster.simulation.robot import SimulatedRobot
from muster.sites.place_kinds import require_known_kinds

File = str | os.PathLike[str]


class FallbackWarning(UserWarning):
    """A cost or a skill was defective, and the test did not read `fallbacks`."""


class InvariantWarning(UserWarning):
    """Never issued: a broken invariant is raised. Tests may still name it in a filter."""


@dataclass(frozen=True)
class TrueLoad:
    """Where a load truly is, whatever the robots believe."""

    pose: Pose2D
    place: str
    """The nearest place within 1 m; empty if there is none, or while the load is carried."""
    carrier: RobotId
    """The robot or vehicle that has it; empty if none does."""


class VirtualTeam:
    """The real coordinators and skills on the bodies of a rehearsal, as a context manager.

    Time passes only in `run`, in `run_until`, and while a client waits. A broken invariant is
    raised there, and again when the context is left.

    Parameters
    ----------
    team : a team file, or the name of one that ships with muster; by default `trio`. It may have
        several squads, witnesses and vehicles.
    world : a world file in place of the team's.
    scenario : a scenario that is played meanwhile. It names its own team and world, and sets the
        robots' `sensors`.
    seed : draws latencies and clocks.
    skills : by task kind, in addition to the installed ones. The team file must list the kinds.
    off : members that are left switched off.
    start : the date at which team time begins, or seconds since 1970; by default now, rounded down
        to 10 s.
    handling : limits of sight and grasps, with the fields of a scenario's `handling`.
    loads : where loads lie at the start, by name, as for `add_load`.
    strict : has no effect: every broken invariant is raised.
    slow_heartbeats : run faster, with fewer heartbeats and longer steps. Any fault, such as
        `inject`, `off` or `move`, then raises `ConfigurationError`.
    """

    def __init__(
        self,
        team: File | None = None,
        *,
        world: File | None = None,
        scenario: File | None = None,
        seed: int = 0,
        skills: Mapping[str, SkillFactory] | None = None,
        off: Sequence[RobotId] = (),
        start: datetime | float | None = None,
        handling: Mapping[str, float | bool] | None = None,
        loads: Mapping[str, StopEntry] | None = None,
        strict: bool | None = None,
        slow_heartbeats: bool = False,
    ) -> None:
        stage = _with_handling(_read_stage(team, world, scenario), handling or {})
        if stage.scenario.shift:
            raise ConfigurationError(f'{stage.scenario_file} has a shift: use `muster rehearse`')
        if unknown := ', '.join(sorted({*(skills or ())} - stage.team.skills.keys())):
            raise ConfigurationError(f'{stage.team_file}: add {unknown} to its `skills`')
        if slow_heartbeats:
            require_no_faults(stage, '`slow_heartbeats`')
        self._has_slow_heartbeats = slow_heartbeats
        if off:
            self._admit_fault('`off` names a member')
        start_s = start.timestamp() if isinstance(start, datetime) else start
        self._stage = stage
        self._fallbacks_read = 0
        self._rehearsal = Rehearsal(
            stage,
            seed,
            slows_heartbeats=slow_heartbeats,
            has_clients=True,
            skills=skills,
            start_s=start_s,
        )
        assert self._rehearsal.link is not None
        self._link = self._rehearsal.link
        self._stack = contextlib.ExitStack()
        self._stack.callback(self._link.close)
        self.simulation = self._rehearsal.team_run
        """The simulation's internals, which may change in any release."""
        self.start = self._rehearsal.start_s
        """[s] since 1970 at which team time began. The run depends on it, as on its seed."""
        self.trace = self.simulation.trace
        """What has happened, a line for each event."""
        for name in [off] if isinstance(off, str) else off:
            self.switch_off(name)
        self._parcels = self.simulation.terrain.parcels
        if loads is not None:
            self._parcels.end_supply()
            for name, at in loads.items():
                self.add_load(name, at)

    def __enter__(self) -> VirtualTeam:
        """Run until the team is ready. One without a majority is given a minute."""
        self._rehearsal.begin()
        with contextlib.suppress(WaitTimeoutError):
            self.run_until(lambda: self._rehearsal.elapsed_s > 0.5, 60.0)
        return self

    def __exit__(self, kind: object, *error: object) -> None:
        with self._stack, self._link.lock:
            self._stack.push(self._tell_how_to_repeat)
            if kind is not None:
                self._tell_how_to_repeat(kind)
                for fallback in self._rehearsal.fallbacks[self._fallbacks_read :]:
                    logging.getLogger(__name__).warning('Fallback: %s', fallback)
            else:
                self.run(0.0)
                self.simulation.check_ledger()
                for fallback in self._rehearsal.fallbacks[self._fallbacks_read :]:
                    if fallback.is_defect:
                        warnings.warn(str(fallback), FallbackWarning, stacklevel=2)
                    else:  # tests rely on stand-ins, also where warnings are errors
                        logging.getLogger(__name__).warning('Fallback: %s', fallback)

    def __repr__(self) -> str:
        slow = ', slow_heartbeats=True' if self._has_slow_heartbeats else ''
        return f'VirtualTeam(seed={self.simulation.seed}, start={self.start!r}{slow})'

    def _admit_fault(self, cause: str) -> None:
        if self._has_slow_heartbeats:
            raise fault_error(cause, '`slow_heartbeats`')

    def _tell_how_to_repeat(self, kind: object, *error: object) -> None:
        if kind is not None:
            logging.getLogger(__name__).warning('This run repeats with %r', self)

    @property
    def fallbacks(self) -> tuple[Fallback, ...]:
        """The costs and skills that have failed or were replaced so far, each with `kind`, `name`,
        `cause` and `is_defect`. Those that the test has not read here are logged when the context
        is left; a defect gives a `FallbackWarning`."""
        with self._link.lock:
            found = self._rehearsal.fallbacks
        self._fallbacks_read = len(found)
        return found

    @property
    def unchecked(self) -> tuple[str, ...]:
        """The invariants that this run does not check, or only in part."""
        return self.simulation.checks.omissions

    @cached_property
    def client(self) -> Client:
        """An open client of this team."""
        return self._stack.enter_context(Client(transport=self.transport()))

    def transport(self, rate: float = math.inf) -> VirtualTransport:
        """For `Client` or `AsyncClient`. `rate` limits the simulated seconds in a real one."""
        if not rate > 0:
            raise ConfigurationError(f'rate is {rate}, but must be more than 0')
        return VirtualTransport(self._link, rate)

    @property
    def now(self) -> float:
        """[s] team time."""
        return self.simulation.node_time

    @property
    def leader(self) -> RobotId:
        """Empty while nobody leads."""
        return self.simulation.leader

    def pose(self, robot: RobotId) -> Pose2D:
        """Where a body truly is."""
        return self._robot(robot).body.pose

    def run(self, seconds: float) -> None:
        """Let time pass."""
        if not 0 <= seconds < math.inf:
            raise ConfigurationError(f'seconds is {seconds}, but must be finite and at least 0')
        self._link.advance(seconds)

    def run_until(self, condition: Callable[[], object], timeout: float = 120.0) -> None:
        """Let time pass until a condition holds; WaitTimeoutError after `timeout` seconds."""
        deadline = self._link.monotonic() + timeout
        while not condition():
            if not self._link.monotonic() < deadline:
                raise WaitTimeoutError(f'the condition does not hold after {timeout:g} s')
            self.run(LOOK_S)

    def inject(self, failure: str, robot: RobotId = LEADER, **options: Any) -> RobotId:
        """Begin a failure of `muster inject`, and return the robot that it hits.

        The failures of inputs, such as `input_late`, work too. Options are `severity`, `sensor`,
        `duration_s`, `companions`, `lane`, `center` and `period_s`. The failure `mend` ends
        a robot's failures.
        """
        self._admit_fault(f'{failure} is injected')
        wanted = Failure(self._robot(robot).name, failure, **options)
        for name in wanted.companions:
            self._stage.team.require_member(name)
        for field, why in failure_offences(wanted, self._stage.team, self._stage.world):
            raise ConfigurationError(f'{field} {why}')
        with self._link.lock:
            self._rehearsal.injector.inject(wanted)
        return wanted.robot

    def switch_off(self, robot: RobotId) -> None:
        """Shut a member down, which its teammates notice at once. Its body stays where it is."""
        member = self._robot(self.inject('process_kill', robot))
        member.is_away, member.has_crashed = True, False

    def cut_power(self, robot: RobotId) -> None:
        """Cut a member's power. Its teammates cannot tell that from a gap in its radio."""
        self._admit_fault('power_loss is injected')
        with self._link.lock:
            member = self._robot(robot)
            self._rehearsal.injector.inject(Failure(member.name, 'power_loss'))
            member.is_away = True

    def switch_on(self, robot: RobotId) -> None:
        """Start a member that is switched off, or whose process was killed."""
        with self._link.lock:
            self._robot(robot).is_away = False
            self._robot(robot).boot()

    def move(self, robot: RobotId, to: StopEntry) -> None:
        """Carry a robot to a place, or to `(x, y)` or `(x, y, yaw)` on its level."""
        self._admit_fault(f'{robot} is carried away')
        for field, why in move_offences(robot, to, self._stage.team, self._stage.world):
            raise ConfigurationError(f'{field} {why}')
        with self._link.lock:
            self._rehearsal.move(robot, stop_of(to))

    def add_load(self, name: str, at: StopEntry) -> None:
        """Put a new load at a place or at `(x, y)`. From then on, a world without parcels no
        longer supplies one for each delivery."""
        with self._link.lock:
            if not name or name in self._parcels.poses:
                raise ConfigurationError(f'{name!r} is no new name: choose one, or use move_load')
            self._rehearsal.put_load(name, spot_of(at, self._stage.world))
            self._parcels.end_supply()

    def move_load(self, name: str, to: StopEntry) -> None:
        """Move a load as a person would, even out of a robot's hands. The team is not told."""
        with self._link.lock:
            self._rehearsal.put_load(self._load(name), spot_of(to, self._stage.world))

    def remove_load(self, name: str) -> None:
        """Take a load off the site. The team is not told."""
        with self._link.lock:
            self._rehearsal.put_load(self._load(name), None)

    def locate_load(self, name: str) -> TrueLoad:
        """Return where a load truly is."""
        parcels, world = self._parcels, self._stage.world
        with self._link.lock:
            at = parcels.poses[self._load(name)]
            carrier = min(parcels.holders_of(name), default=parcels.riding.get(name, ''))
        metres, place = min((separation(at, world.pose_of(one)), one) for one in world.places)
        return TrueLoad(at, '' if carrier or metres > LIES_AT_M else place, carrier)

    def true_loads(self) -> dict[str, TrueLoad]:
        """Return where all loads on the site truly are, by name."""
        return {name: self.locate_load(name) for name in list(self._parcels.poses)}

    @property
    def mishaps(self) -> dict[str, int]:
        """The numbers of `failed grasps`, `wrong grasps` and `slipped loads` so far."""
        counts = self._parcels.mishaps.counts
        return {what: counts[what] for what in (FAILED_GRASPS, WRONG_GRASPS, SLIPS)}

    def _load(self, name: str) -> str:
        if name not in self._parcels.poses:
            raise ConfigurationError(f'no load {name!r} is on the site: add it with add_load')
        return name

    def place_person(self, name: str, at: StopEntry | Pose2D) -> None:
        """Have a person stand at a place, at `(x, y)` or at a pose. To make somebody walk, place
        them anew after each `run(0.1)`; nothing then keeps them out of walls and robots."""
        world = self._stage.world
        if not name or name in self.simulation.terrain.walkers:
            raise ConfigurationError(f'{name!r} is empty or a person of the world: choose another')
        if isinstance(at, Pose2D):
            if at.level and at.level not in world.levels:
                raise ConfigurationError(f'{at.level!r} is no level of {world.name}')
            spot = spot_of((at.x, at.y, at.yaw), world)
            spot = Pose2D(spot.x, spot.y, spot.yaw, world.level_of(at.level))
        else:
            spot = spot_of(at, world)
        with self._link.lock:
            self.simulation.terrain.people[name] = spot

    def remove_person(self, name: str) -> None:
        """Take somebody who was placed off the site."""
        terrain = self.simulation.terrain
        with self._link.lock:
            if name in terrain.walkers or terrain.people.pop(name, None) is None:
                raise ConfigurationError(f'no person {name!r} was placed with place_person')

    def true_people(self) -> dict[str, Pose2D]:
        """Return where all people truly are, by name. The world's are `person_0` and so on."""
        with self._link.lock:
            return dict(self.simulation.terrain.people)

    @property
    def encounters(self) -> dict[str, float]:
        """The numbers of `walked_into`, `field_broken` and `separation_broken` so far, and
        `nearest_m`: how near a walking robot has come to a person. Measured only if the team file
        has `people`."""
        judged = self.simulation.checks.people.encounters
        return {**judged.counts, 'nearest_m': judged.nearest_m}

    def battery(self, robot: RobotId) -> float:
        """[0..1] the true charge of a robot's battery."""
        return self._robot(robot).body.battery.level

    def swap_battery(self, robot: RobotId, charge: float = 1.0, *, like_g1: bool = False) -> None:
        """Put another battery into a robot, which doubts the new charge for up to 10 s, as a real
        one does. A G1's battery shows whole percent, and tapers above 80 %."""
        if not 0 <= charge <= 1:
            raise ConfigurationError(f'charge is {charge}, but must be from 0 to 1')
        with self._link.lock:
            battery = self._robot(robot).body.battery
            battery.swap(charge)
            if like_g1:
                battery.imitate(*G1_BATTERY)

    def power_dock(self, dock: str, is_on: bool) -> None:
        """Switch a dock off or on. One that is off neither charges nor swaps batteries."""
        world = self._stage.world
        if dock not in world.docks():
            raise ConfigurationError(
                f'{dock!r} is no dock; there are {", ".join(world.docks()) or "none"}'
            )
        with self._link.lock:
            for robot in self.simulation.robots.values():
                dead = robot.body.battery.dead_docks
                (dead.discard if is_on else dead.add)(world.pose_of(dock))

    def _robot(self, name: RobotId) -> SimulatedRobot:
        if name == LEADER and not (name := self.leader):
            raise NoTeamError('nobody leads now: name a robot, or wait with run_until')
        self._stage.team.require_member(name)
        return self.simulation.robots[name]


def _with_handling(stage: Stage, changes: Mapping[str, float | bool]) -> Stage:
    handling = handling_of({**stage.scenario.handling.model_dump(), **changes})
    return replace(stage, scenario=stage.scenario.model_copy(update={'handling': handling}))


def _read_stage(team: File | None, world: File | None, scenario: File | None) -> Stage:
    if scenario is not None:
        if team or world:
            raise ConfigurationError('a scenario names its own team and world: leave those out')
        return _checked(read_scenario(find_config(os.fspath(scenario), 'scenarios')))
    file = find_config(os.fspath(team or 'trio'), 'teams')
    members, site = read_team(file, find_config(os.fspath(world), 'worlds') if world else None)
    empty = Scenario.model_construct(title='', team=str(file), time_limit_s=math.inf, tasks=())
    return _checked(Stage(empty, file, members, file, site))


def _checked(stage: Stage) -> Stage:
    require_known_kinds(stage.world, stage.team.world)
    return stage
