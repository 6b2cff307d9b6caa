# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Scenario files (`config/scenarios/*.yaml`): which work arrives when, and what is broken on
purpose.

A scenario says what happens to a team; it never says what the team shall make of it. Times count
from the moment at which the team is ready (a leader, and every robot heard), on the node clock.

A scenario can make a body differ from its team file, to show what a wrong figure costs and how
fast the team learns the true one. It can also answer the `confirm` steps of its missions.

    bodies:
      g1_2: {speed: 0.3, walking_w: 600}
    tasks:
      - name: hand-over
        at: 1
        kind: mission
        steps:
          - {kind: go_to, stops: [station_1]}
          - {kind: confirm, answer_after_s: 20, timeout_s: 60}
          - {kind: go_to, stops: [station_2]}
"""

from __future__ import annotations

import json
import time
from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path
from typing import Annotated, Any

from pydantic import (
    BeforeValidator,
    ConfigDict,
    Field,
    field_validator,
    model_validator,
)

from muster.core.ledger.hand_over.parts import STOPS
from muster.core.operations.stations import values_flaw
from muster.core.step_checks import rule_flaws
from muster.core.types import (
    CONFIRM,
    HAND_OVER,
    MISSION,
    ConfigurationError,
    Pose2D,
    RobotId,
    Role,
    Step,
    Stop,
    TaskSpec,
)
from muster.runtime.faults.failures import INPUT_FAILURES, Failure, offences
from muster.runtime.files.jobs.step_rules import StepRules
from muster.runtime.files.jobs.task_settings import PLAIN, Amounts, with_task_fields
from muster.runtime.files.local_time import site_file
from muster.runtime.files.moments import UNIX_TIMES
from muster.runtime.files.robots.battery_traits import (
    BatteryTraits,
    unknown_names,
)
from muster.runtime.files.robots.handling import Handling
from muster.runtime.files.share import find_config
from muster.runtime.files.site_entries import seconds_since_1970
from muster.runtime.files.team_file import Team, read_team
from muster.runtime.files.world_file import World
from muster.runtime.files.yaml_file import Strict, file_error, read_yaml
from muster.runtime.files.yaml_values import Angle, Deadline, Time
from muster.runtime.scenario_requests import check_request

LEADER = 'leader'
"""Whoever leads when the fault is due."""
FOLLOWER = 'follower'
"""A random robot that does not lead: one at work if there is any, and that no fault has hit so
far."""
RANDOM = 'random'
"""Any robot."""
TARGET_WORDS = (LEADER, FOLLOWER, RANDOM)

StopEntry = str | tuple[float, float] | tuple[float, float, Angle]
"""A place by name, or x [m], y [m] and perhaps yaw [rad] in the map frame."""


def _as_tuple(value: Any) -> Any:
    return tuple(value) if isinstance(value, list) else value


class _Timed(Strict):
    """An entry whose `at` and `deadline_s` may be moments, which count from when it is read."""

    @model_validator(mode='before')
    @classmethod
    def _moments_become_seconds(cls, given: Any) -> Any:
        if not isinstance(given, dict):
            return given
        at, deadline = given.get('at'), given.get('deadline_s')
        if isinstance(at, datetime):
            at = max(at.timestamp() - time.time(), 0.0)
            given = given | {'at': at}
        if isinstance(deadline, datetime):
            left_s = deadline.timestamp() - time.time() - (at if isinstance(at, float) else 0.0)
            if left_s <= 0:
                raise ValueError(f'deadline_s is {deadline}, before the task arrives; postpone it')
            given = given | {'deadline_s': left_s}
        return given


class RoleEntry(Strict):
    """What one robot of several must have, on top of what its task asks of every robot."""

    name: str = Field(min_length=1)
    """Passed to the skill."""
    capabilities: tuple[str, ...] = ()
    """Required in addition to the task's."""
    quantities: Amounts = Field(default_factory=dict)
    """Minimum amounts, in addition to the task's."""


class StepEntry(StepRules, Strict):
    """One step of a mission."""

    kind: str
    """Skill that performs it, `confirm` or `command`."""
    stops: tuple[Annotated[StopEntry, BeforeValidator(_as_tuple)], ...] = ()
    """As for a task."""
    duration_s: float = Field(default=0.0, ge=0)
    """[s] Working time; 0 = the skill's default."""
    parameters: dict[str, Any] = Field(default_factory=dict)
    """Handed to the skill, as JSON."""
    timeout_s: Time = Field(default=0.0, ge=0, allow_inf_nan=False)
    """[s] after which the step fails; 0 = never."""
    answer_after_s: Time | None = Field(default=None, ge=0, allow_inf_nan=False)
    """[s] Of `confirm`: `rehearse` and `demo` confirm after so long; left out, nobody does."""

    def step(self) -> Step:
        parameters = json.dumps(self.parameters) if self.parameters else ''
        stops = tuple(map(stop_of, self.stops))
        return Step(
            kind=self.kind,
            stops=stops,
            parameters=parameters,
            duration_s=self.duration_s,
            timeout_s=self.timeout_s,
            **self.rules(),
        )


@with_task_fields(*PLAIN)
class Arrival(_Timed):
    """A task that somebody asks for."""

    name: str = Field(pattern=r'^[a-z0-9][a-z0-9_-]{0,60}$')
    """Unique; becomes part of the request id."""
    at: Time = Field(ge=0)
    """[s] Submission time."""
    kind: str
    """Skill that performs it, or `mission`."""
    stops: tuple[Annotated[StopEntry, BeforeValidator(_as_tuple)], ...] = ()
    """Places by name, or [x, y] or [x, y, yaw]."""
    steps: tuple[StepEntry, ...] = ()
    """Of a mission, in place of `stops`."""
    after: tuple[str, ...] = ()
    """Names of earlier tasks that must be done first."""
    deadline_s: Deadline = Field(default=0.0, ge=0)
    """[s] after its arrival; 0 = none."""
    roles: tuple[RoleEntry, ...] = ()
    """One per robot; none: all are alike."""
    parameters: dict[str, Any] = Field(default_factory=dict)
    """Handed to the skill, as JSON."""
    again_after_s: tuple[float, ...] = ()
    """[s] after `at` at which the same request is sent again although it may have been answered:
    one task must come of it all the same (invariant I3)."""

    def spec(self, now: float, task_ids: Mapping[str, str] | None = None) -> TaskSpec:
        """What is asked for, when it arrives at node time `now`.

        Parameters
        ----------
        task_ids : of the tasks in `after`, by their names.
        """
        return TaskSpec(
            kind=self.kind,
            stops=tuple(stop_of(entry) for entry in self.stops),
            steps=tuple(one.step() for one in self.steps),
            predecessors=tuple((task_ids or {}).get(name) or name for name in self.after),
            deadline_s=now + self.deadline_s if self.deadline_s else 0.0,
            roles=tuple(
                Role(name=one.name, capabilities=one.capabilities, quantities=one.quantities)
                for one in self.roles
            ),
            parameters=json.dumps(self.parameters) if self.parameters else '',
            requester='scenario',
            **{name: getattr(self, name) for name in PLAIN},
        )


class Fault(_Timed):
    """Something that is broken on purpose."""

    at: Time = Field(ge=0)
    """[s]"""
    target: str
    """A robot, or `leader`, `follower`, `random`. The fault waits until its target exists."""
    failure: str
    """One of the [failures](docs/reference/simulation.md#failures), whose table explains the next
    fields."""
    severity: float = 0.0
    """0 = the default."""
    direction: Angle = 0.0
    """[rad] in the map frame."""
    duration_s: float = 0.0
    """[s]; 0 = until cleared."""
    joints: tuple[str, ...] = ()
    """By name."""
    companions: int = Field(default=0, ge=0)
    """Number of other robots cut off with the target."""
    sensor: str = ''
    """The sensor that fails."""
    lane: tuple[str, ...] = ()
    """Two neighbouring places; none = the lane ahead of the target."""
    center: Annotated[str | tuple[float, float], BeforeValidator(_as_tuple)] = ''
    """Of a `dead_spot`: a place, or `[x, y]` on the target's level; by default the middle of
    `lane`, or else the target."""
    period_s: float = 0.0
    """[s] From one gap of `roaming` to the next; 0 = 60."""
    restart_after_s: float | None = Field(default=None, gt=0)
    """[s] Delay before the restart; required for `process_kill`."""
    while_working: bool = False
    """Wait until the target is in the first half of a task; after 10 s take any robot that is. A
    killed robot returns only once its task was taken over."""

    def upon(self, robot: RobotId, companions: tuple[RobotId, ...]) -> Failure:
        """What to ask the simulator for, once it is known whom it hits."""
        return Failure(
            robot=robot,
            failure=self.failure,
            severity=self.severity,
            direction=self.direction,
            duration_s=self.duration_s,
            joints=self.joints,
            companions=companions,
            sensor=self.sensor,
            lane=self.lane,
            center=self.center,
            period_s=self.period_s,
        )


class RequestEntry(_Timed):
    """Something that an operator asks for."""

    at: Time = Field(ge=0)
    """[s]"""
    operation: str
    """One of the [operations](docs/reference/files.md#operations-of-a-scenario)."""
    arguments: dict[str, Any] = Field(default_factory=dict)
    """By name. A `task_id`, and each of `tasks`, may name one of the scenario's tasks."""


class MachineEntry(Strict):
    """Stands in for the equipment of a station, and answers each of its commands."""

    cycle_s: float = Field(default=10.0, ge=0, allow_inf_nan=False)
    """[s] After which it answers a command."""
    values: dict[str, Any] = Field(default_factory=dict)
    """They become the values of the command's step."""


class Move(_Timed):
    """People carry a robot to another spot."""

    at: Time = Field(ge=0)
    """[s]"""
    robot: str
    to: Annotated[StopEntry, BeforeValidator(_as_tuple)]
    """A place, or [x, y] or [x, y, yaw] on the robot's level."""


class LoadMove(_Timed):
    """People bring a load, move it, or take it off the site."""

    at: Time = Field(default=0.0, ge=0)
    """[s] When it happens."""
    name: str = Field(min_length=1)
    """A new name adds a load."""
    to: Annotated[StopEntry | None, BeforeValidator(_as_tuple)]
    """A place, or `[x, y]` on the first level; `null` takes the load off the site."""


class BodyEntry(BatteryTraits):
    """The true values of a body in a rehearsal. Those left out are as the team file states."""

    model_config = ConfigDict(allow_inf_nan=False)

    speed: float | None = Field(default=None, gt=0)
    """[m/s] Stops and turns included."""
    battery_j: float | None = Field(default=None, gt=0)
    """[J] In a full battery."""
    idle_w: float | None = Field(default=None, ge=0)
    """[W] Drawn while standing."""
    walking_w: float | None = Field(default=None, ge=0)
    """[W] Drawn while walking."""
    charge_w: float | None = Field(default=None, ge=0)
    """[W] Flowing in at a dock."""


class SimulatedCamera(Strict):
    """A camera without depth, whose pictures are 4:3. By default it has the mount of the guide."""

    model_config = ConfigDict(allow_inf_nan=False)

    height: float = Field(default=1.26, ge=0.3, le=2.5)
    """[m] Above the floor."""
    x: float = Field(default=0.12, ge=-0.5, le=0.5)
    """[m] Ahead of the robot's centre."""
    pitch: float = Field(default=0.262, ge=-0.5, le=1.4)
    """[rad] Downwards."""
    view_deg: float = Field(default=75.0, ge=30, le=140)
    """From side to side."""
    period_s: float = Field(default=0.4, ge=0.1, le=2)
    """[s] Between two pictures."""
    delay_s: float = Field(default=0.2, ge=0, le=2)
    """[s] From a picture to its result."""
    load_height: float = Field(default=0.94, ge=0, le=2.5)
    """[m] Of the middle of a held load, which hides what is behind it."""


class Sensors(Strict):
    """What all robots of a rehearsal sense."""

    model_config = ConfigDict(allow_inf_nan=False)

    only_odometry: bool = False
    """The robots sense no other robots, people or obstacles."""
    pose_error_m: float = Field(default=0.0, ge=0, le=10)
    """[m] Bound within which the error of a pose wanders as the robot walks."""
    pose_lag_s: float = Field(default=0.0, ge=0, le=10)
    """[s] By which each pose is late."""
    scanner: bool = False
    """The robots have a laser scanner that sees all round, and stop before what it shows."""
    camera: SimulatedCamera | None = None
    """The robots sense people only by this camera, which is computed without rendering."""

    def describe(self) -> str:
        """A sentence for a run's summary."""
        error = f'with an error of {self.pose_error_m:g} m' if self.pose_error_m else 'exactly'
        lag = f' ({self.pose_lag_s:g} s late)' if self.pose_lag_s else ''
        others = (
            'but no robots, people or' if self.only_odometry else 'and nearby robots, people and'
        )
        camera = ' People were recognised only by a camera.' if self.camera else ''
        if self.scanner and self.only_odometry:
            return f'The robots sensed their own pose {error}{lag}, and had a scanner.{camera}'
        return f'The robots sensed their own pose {error}{lag}, {others} obstacles.{camera}'


class Scenario(Strict):
    """A scenario file."""

    title: str
    team: str
    """Team file: a name, or a path relative to the scenario."""
    time_limit_s: float = Field(gt=0)
    """[s] After this, open tasks count as not done."""
    tasks: tuple[Arrival, ...] = ()
    """A scenario needs at least one task or request."""
    faults: tuple[Fault, ...] = ()
    hoist_needs_company: bool = False
    """A fallen robot is lifted only while another stands by."""
    bodies: dict[str, BodyEntry] = Field(default_factory=dict)
    """By robot: true values in a rehearsal that differ from the team file."""
    requests: tuple[RequestEntry, ...] = ()
    """What operators ask for."""
    machines: dict[str, MachineEntry] = Field(default_factory=dict)
    """By station, a stand-in for its equipment. It begins empty."""
    moves: tuple[Move, ...] = ()
    """Rehearsals only: robots that are carried elsewhere."""
    sensors: Sensors = Sensors()
    """Rehearsals only: what the robots sense."""
    handling: Handling = Handling()
    """How well robots see and hold [loads](docs/reference/loads.md)."""
    loads: tuple[LoadMove, ...] = ()
    """Loads that people bring, move or remove."""
    switched_off: tuple[str, ...] = ()
    """Rehearsals only: members that are never started. A robot's body stands at its start."""
    date: str = ''
    """Rehearsals only: when the robots are started, such as `2027-03-01T06:00+01:00`; by default,
    now."""
    skills: dict[str, str] = Field(default_factory=dict)
    """Rehearsals only: by task kind, a `module:Class` in the scenario's folder. It runs without
    being installed."""
    stand_ins: tuple[str, ...] = ()
    """Rehearsals only: task kinds for which a walk to the stops and a wait may replace a skill
    that is not installed. Any other missing skill fails the run."""
    strict: bool = False
    """Has no effect: every broken invariant fails a run."""
    shift: dict[str, Any] = Field(default_factory=dict)
    """The events, backlog and operator of a seed, as `muster simulate --scenario` writes them.
    Only `muster rehearse` plays them."""

    @field_validator('date')
    @classmethod
    def _is_a_date(cls, date: str) -> str:
        if date and not UNIX_TIMES[0] <= seconds_since_1970(date) < UNIX_TIMES[1]:
            raise ValueError(f'is {date}, but must be within the years 2020 to 2099')
        return date

    @property
    def needs_client(self) -> bool:
        """Some of it is played through a client of the team."""
        return bool(self.requests or self.machines)

    def kinds(self) -> list[str]:
        """The kind of every task, and of every step of a mission."""
        steps = (step.kind for task in self.tasks for step in task.steps)
        return [*(task.kind for task in self.tasks), *steps]

    @model_validator(mode='after')
    def _names_are_unique(self) -> Scenario:
        if not (self.tasks or self.requests or self.shift):
            raise ValueError('tasks: there are none, and no requests; give at least one')
        counts = Counter(task.name for task in self.tasks)
        twice = sorted(name for name, count in counts.items() if count > 1)
        if twice:
            raise ValueError(f'tasks: the names {", ".join(twice)} occur more than once')
        return self


@dataclass(frozen=True)
class Stage:
    """A scenario with the team and the world it is played in, checked against each other."""

    scenario: Scenario
    scenario_file: Path
    team: Team
    team_file: Path
    world: World

    def for_processes(self) -> Scenario:
        """The scenario, for robots in real time. ConfigurationError if it needs a rehearsal."""
        usual = Scenario.model_construct(title='', team='', time_limit_s=0.0)
        fields = 'sensors', 'switched_off', 'moves', 'date', 'shift'
        virtual = [x for x in fields if getattr(self.scenario, x) != getattr(usual, x)]
        virtual += sorted({one.failure for one in self.scenario.faults} & INPUT_FAILURES.keys())
        if mistakes := [
            f'{name} works only in virtual time: use `muster rehearse`, or leave it out'
            for name in virtual
        ]:
            raise file_error(self.scenario_file, mistakes)
        return self.scenario

    def site_file(self) -> tuple[str, bytes]:
        """The name and content of the world file, as robots keep it."""
        return site_file(find_config(self.team.world, 'worlds', beside=self.team_file.parent))


def read_scenario(path: Path) -> Stage:
    """Read a scenario file, its team and its world.

    Raises
    ------
    ConfigurationError listing every mistake, also where the scenario names a skill, place or robot
        that the team or the world does not have.
    """
    scenario = read_yaml(path, Scenario)
    team_file = find_config(scenario.team, 'teams', beside=path.parent)
    team, world = read_team(team_file)
    offences = [*_task_offences(scenario, team, world), *_fault_offences(scenario, team, world)]
    robots = [one.name for one in team.robots]
    offences += unknown_names(scenario.bodies, robots, world.docks())
    offences += [
        f'switched_off names {name!r}, but members are {", ".join(team.member_names)}'
        for name in scenario.switched_off
        if name not in team.member_names
    ]
    offences += [
        f'faults[{index}].target is {fault.target}, which is switched off; choose another'
        for index, fault in enumerate(scenario.faults)
        if fault.target in scenario.switched_off
    ]
    for index, move in enumerate(scenario.moves):
        found = move_offences(move.robot, move.to, team, world)
        offences += (f'moves[{index}].{field} {why}' for field, why in found)
    offences += [
        f'{field} names {kind!r}, but the skills of the team are {", ".join(team.skills)}'
        for field in ('skills', 'stand_ins')
        for kind in getattr(scenario, field)
        if kind not in team.skills
    ]
    offences += _load_offences(scenario, world)
    for name, machine in scenario.machines.items():
        if name not in team.stations:
            offences.append(f'machines.{name} is no station; add it to those of the team file')
        if flaw := values_flaw(machine.values):
            offences.append(f'machines.{name}.{flaw}')
    names = {task.name for task in scenario.tasks}
    for index, request in enumerate(scenario.requests):
        try:
            check_request(request.operation, request.arguments, names)
            if request.operation == 'apply_site':
                given = request.arguments
                given['world'] = find_config(given['world'], 'worlds', beside=path.parent)
        except ConfigurationError as error:
            offences.append(f'requests[{index}].arguments.world: {error}')
        except ValueError as error:
            offences.append(f'requests[{index}].{error}')
    if offences:
        raise file_error(path, offences)
    return Stage(scenario, path, team, team_file, world)


def _task_offences(scenario: Scenario, team: Team, world: World) -> list[str]:
    offences: list[str] = []
    earlier: set[str] = set()
    for index, task in enumerate(scenario.tasks):
        where, spec = f'tasks[{index}]', task.spec(0.0)
        if task.kind != MISSION:
            offences += _skill_offences(task, where, team, world)
        if (task.kind == MISSION) != bool(task.steps) or (task.steps and task.stops):
            offences.append(f'{where} needs either stops, or steps and the kind {MISSION}')
        offences += rule_flaws(spec.steps, f'{where}.steps')
        for number, step in enumerate(task.steps):
            offences += _step_offences(step, f'{where}.steps[{number}]', team, world)
        offences += [
            f'{where}.after names {name!r}, which is no earlier task; move that task up'
            for name in task.after
            if name not in earlier
        ]
        earlier.add(task.name)
        if spec.robot and spec.robot not in (names := [one.name for one in team.robots]):
            offences.append(f'{where}.robot is {spec.robot!r}, but robots are {", ".join(names)}')
        if task.roles and len(task.roles) != spec.robots_needed:
            offences.append(
                f'tasks[{index}].roles has {len(task.roles)}, but robots_needed is '
                f'{spec.robots_needed}: give one for each robot, or none'
            )
        if spec.robots_needed > len(team.robots):
            offences.append(
                f'tasks[{index}].robots_needed is {spec.robots_needed}, but {team.team} has '
                f'{len(team.robots)} robots'
            )
        if spec.deadline_is_soft and not task.deadline_s:
            offences.append(f'tasks[{index}].deadline_is_soft is true, but it has no deadline_s')
    return offences


def _step_offences(step: StepEntry, where: str, team: Team, world: World) -> Iterator[str]:
    if step.station and step.station not in _station_names(team):
        yield f'{where}.station is {step.station!r}; add it to `stations` of the team file'
    if step.kind == CONFIRM:
        if step.stops:
            yield f'{where}.stops means nothing to {CONFIRM}: put a go_to step before it'
        return
    if not step.command:
        yield from _skill_offences(step, where, team, world)
    if step.answer_after_s is not None:
        yield f'{where}.answer_after_s means nothing to {step.kind}: move it to a {CONFIRM} step'


def _station_names(team: Team) -> set[str]:
    return {*team.stations, *(one.group for one in team.stations.values() if one.group)}


def _skill_offences(
    work: Arrival | StepEntry, where: str, team: Team, world: World
) -> Iterator[str]:
    skill = team.skills.get(work.kind)
    if skill is None and work.kind == HAND_OVER and team.vehicles:
        if len(work.stops) != 4:
            yield f'{where}.stops has {len(work.stops)}, but {HAND_OVER} takes 4: {STOPS}'
    elif skill is None:
        yield f'{where}.kind is {work.kind!r}, but skills are {", ".join(team.skills)}'
    elif not skill.stops[0] <= len(work.stops) <= skill.stops[1]:
        yield (
            f'{where}.stops has {len(work.stops)}, but {work.kind} takes '
            f'{skill.stops[0]} to {skill.stops[1]}'
        )
    for stop in work.stops:
        if isinstance(stop, str) and stop not in world.places and stop not in _station_names(team):
            yield f'{where}.stops names {stop!r}, which is no place of {world.name}'


def _fault_offences(scenario: Scenario, team: Team, world: World) -> list[str]:
    return [
        f'faults[{index}].{field} {why}'
        for index, fault in enumerate(scenario.faults)
        for field, why in _offences_of(fault, team, world)
    ]


def _offences_of(fault: Fault, team: Team, world: World) -> Iterator[tuple[str, str]]:
    yield from failure_offences(
        fault.upon(fault.target, ('somebody',) * fault.companions), team, world
    )
    targets = (*TARGET_WORDS, *team.member_names)
    if fault.target not in targets:
        yield 'target', f'is {fault.target!r}, but targets are {", ".join(targets)}'
    most = max(0, len(team.robots) - 2)
    if fault.companions > most:
        yield 'companions', f'is {fault.companions}, but only {most} can be cut off with it'
    if fault.failure == 'process_kill' and fault.restart_after_s is None:
        yield 'restart_after_s', 'is missing: say when the robot is to come back'
    if fault.failure != 'process_kill' and fault.restart_after_s is not None:
        yield 'restart_after_s', f'means nothing to {fault.failure}: leave it out'


def failure_offences(fault: Failure, team: Team, world: World) -> Iterator[tuple[str, str]]:
    """The fields of a failure that are wrong, also for this team and world, and why."""
    yield from site_offences(fault, world)
    if team.is_witness(fault.robot) and fault.failure != 'process_kill':
        yield 'target', f'is the witness {fault.robot}, which only process_kill can hit'


def site_offences(fault: Failure, world: World) -> Iterator[tuple[str, str]]:
    """The same without a team."""
    yield from (wrong := list(offences(fault)))
    if fault.center and not wrong:
        yield from _spot_offences('center', fault.center, world)
    if fault.lane and set(fault.lane) not in map(set, world.lanes):
        yield 'lane', f'is {", ".join(fault.lane)}, which is no lane of {world.name}'


def move_offences(
    robot: str, to: StopEntry, team: Team, world: World
) -> Iterator[tuple[str, str]]:
    """The same for a robot that is carried somewhere."""
    if robot not in (names := [one.name for one in team.robots]):
        yield 'robot', f'is {robot!r}, but robots are {", ".join(names)}'
    yield from _spot_offences('to', to, world)


def _load_offences(scenario: Scenario, world: World) -> Iterator[str]:
    known = {one.name for one in world.parcels} | {one.name for one in scenario.loads if one.to}
    for index, load in enumerate(scenario.loads):
        if load.to is not None:
            found = _spot_offences('to', load.to, world)
            yield from (f'loads[{index}].{field} {why}' for field, why in found)
        elif load.name not in known:
            yield f'loads[{index}].name is {load.name!r}, which is never on the site; add it first'


def spot_of(to: StopEntry, world: World) -> Pose2D:
    """Return the pose of a place, or of coordinates on the first level."""
    for _, why in _spot_offences('', to, world):
        raise ConfigurationError(f'the spot {why}')
    if isinstance(to, str):
        return world.pose_of(to)
    at = Pose2D(*to)
    return Pose2D(at.x, at.y, at.yaw, world.level_of(''))


def _spot_offences(
    field: str, to: str | tuple[float, ...], world: World
) -> Iterator[tuple[str, str]]:
    x_min, y_min, x_max, y_max = world.bounds
    if isinstance(to, str):
        if to not in world.places:
            yield field, f'is {to!r}, which is no place of {world.name}'
    elif not (x_min <= to[0] <= x_max and y_min <= to[1] <= y_max):
        yield field, f'is {list(to)}, which is outside the bounds {list(world.bounds)}'


def stop_of(entry: StopEntry) -> Stop:
    """The stop that a file's entry stands for."""
    return Stop(place=entry) if isinstance(entry, str) else Stop(pose=Pose2D(*entry))
