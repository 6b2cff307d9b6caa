# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The tiny site of `interruptions.py`, its team, and the people who look after it."""

from __future__ import annotations

import json
import math
import random
import tempfile
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from types import SimpleNamespace
from typing import Any

from muster.core.coordinator.base.running import Errand, Running
from muster.core.ledger.task import Task
from muster.core.remedies import Remedy
from muster.core.types import CONFIRM, MusterError, Outcome, TaskSpec, separation
from muster.execution.skills import BodyView, Skill, SkillStep, Trouble, Twist2D
from muster.ros.skills.calls.servers import End
from muster.ros.skills.calls.skill import Binding, CallSkill
from muster.runtime.files.world_file import World
from muster.selftest.shifts.crew import Crew
from muster.selftest.shifts.operator import Operator
from muster.skills.go_to import GoTo
from muster.testing import VirtualTeam

ROBOT = 'r1'
"""The robot whose activity is interrupted."""
WORK_S, LOAD_WAIT_S = 6.0, 16.0
NORTH = 1.571
PLACES = {
    'west': (0, 0, '', {}),
    'middle': (3, 0, 'west', {}),
    'east': (6, 0, 'middle', {}),
    'far': (9.5, 0, 'east', {}),
    'source': (0, 2, 'west', {'yaw': NORTH}),
    'slot': (3, 2, 'middle', {'yaw': NORTH}),
    'press': (6, 2, 'east', {'yaw': NORTH}),
    'dock': (-2.5, 0, 'west', {'kind': 'dock', 'yaw': 3.142}),
    'out_1': (0, -3, 'west', {'kind': 'evacuation'}),
    'out_2': (3, -3, 'middle', {'kind': 'evacuation'}),
    'out_3': (6, -3, 'east', {'kind': 'evacuation'}),
    'out_4': (-2.5, -3, 'west', {'kind': 'evacuation'}),
}
"""Coordinates, the neighbour on the roadmap, and further fields."""
SKILLS = {
    'go_to': {'stops': [1, 8]},
    'pick': {},
    'drop': {'stops': [0, 1]},
    'carry_parcel': {'stops': [2, 2]},
    'carry_together': {'stops': [2, 2]},
    'charge': {},
    'sit_down': {},
    'work': {'stops': [0, 1], 'duration_s': WORK_S},
    'tricky': {},
    'action': {'duration_s': WORK_S},
}
MOTION = {'battery_j': 1e6, 'idle_w': 145, 'walking_w': 265, 'charge_w': 1e5, 'charge_below': 0.3}


@dataclass(frozen=True)
class Setup:
    """What an activity adds to the files."""

    starts: tuple[str, ...] = ('west', 'out_2', 'out_3')
    places: Mapping[str, Any] = field(default_factory=dict)
    world: Mapping[str, Any] = field(default_factory=dict)
    team: Mapping[str, Any] = field(default_factory=dict)
    robot: Mapping[str, Any] = field(default_factory=dict)
    motion: Mapping[str, Any] = field(default_factory=dict)
    coordination: Mapping[str, Any] = field(default_factory=dict)
    loads: Mapping[str, str] = field(default_factory=dict)
    senses_others: bool = False

    def world_file(self) -> dict[str, Any]:
        places = {**PLACES, **self.places}
        level = {'level': 'ground'} if 'levels' in self.world else {}
        return {
            'name': 'plant',
            'bounds': [-5, -6, 13, 8],
            'places': {
                k: {'x': x, 'y': y, **level, **more} for k, (x, y, _, more) in places.items()
            },
            'lanes': [[via, name] for name, (_, _, via, _) in places.items() if via],
            **self.world,
        }

    def team_file(self, squads: int) -> dict[str, Any]:
        """A second squad is one more robot, so that the first keeps a majority without one."""
        starts = (*self.starts, 'out_4')[: 2 + squads]
        robots = [
            {'name': f'r{n + 1}', 'squad': 'aaab'[n], 'start': [*PLACES[place][:2], 0]}
            for n, place in enumerate(starts)
        ]
        robots[0] |= self.robot
        waits = {'timing': 'wifi', 'work_wait_s': 12, 'load_wait_s': LOAD_WAIT_S}
        return {
            'team': 'plant',
            'world': './world.yaml',
            'robots': robots,
            'skills': SKILLS,
            'motion': {**MOTION, **self.motion},
            'coordination': {**waits, **self.coordination},
            **self.team,
        }


class Plant(VirtualTeam):
    """A team with its operator."""

    def __init__(self, setup: Setup, squads: int, seed: int) -> None:
        self.setup = setup
        self.cancelled: set[str] = set()
        self.answers_alerts = False
        self._waited_s = 0.0
        self._has_asked = False
        scenario = {
            'title': 'interruptions',
            'team': './team.yaml',
            'time_limit_s': 9000,
            'sensors': {'only_odometry': not setup.senses_others},
            'handling': {'grasp_s': 3, 'release_s': 2, 'containers': ['box']},
            'machines': {name: {'cycle_s': 12} for name in setup.team.get('stations', ())},
            'tasks': [{'name': 'never', 'at': 8000, 'kind': 'go_to', 'stops': ['west']}],
        }
        files = {
            'world': setup.world_file(),
            'team': setup.team_file(squads),
            'scenario': scenario,
        }
        with tempfile.TemporaryDirectory() as folder:
            for name, content in files.items():
                Path(folder, f'{name}.yaml').write_text(json.dumps(content))
            super().__init__(
                scenario=Path(folder, 'scenario.yaml'),
                seed=seed,
                start=1.8e9,
                skills={'work': Work, 'action': self._action, 'tricky': self._tricky},
                loads=setup.loads,
            )
        self.robot: Any = self.simulation.robots[ROBOT]
        self.body = self.robot.body
        self.crew = Crew(self._rehearsal, self._stage)
        self._operator = CarefulOperator(self._link, self.crew, random.Random(seed), [2.0])
        self.simulation.agenda.after(1.0, self._look_after)

    @property
    def running(self) -> Running | None:
        coordinator = self.robot.coordinator
        return coordinator._performer.state.running if coordinator else None

    @property
    def errand(self) -> Errand | None:
        return self.running.errand if self.running and self.body.work else None

    @property
    def kind(self) -> str:
        """Of the skill that the body runs."""
        return self.body.work.spec.kind if self.body.work else ''

    @property
    def is_walking(self) -> bool:
        return math.hypot(self.body.legs.velocity.vx, self.body.legs.velocity.vy) > 0.05

    @property
    def open_tasks(self) -> list[Task]:
        return list(self.simulation.ledger.open_tasks())

    @property
    def alerts(self) -> dict[str, str]:
        self._link.observer.end_orphaned_alerts()
        return {code: one.detail for (_, code), one in self._link.observer.alerts.items()}

    def at_step(self, kind: str) -> list[Task]:
        """Return the missions that have reached a step of this kind."""
        begun = (one for one in self.open_tasks if one.progress and one.is_held)
        return [one for one in begun if one.spec.steps[one.progress.step].kind == kind]

    def metres_to(self, place: str, robot: str = ROBOT) -> float:
        return separation(self.pose(robot), self._stage.world.pose_of(place))

    def gap(self, seconds: float) -> None:
        self.inject('roaming', ROBOT, severity=seconds, period_s=seconds + 500, duration_s=seconds)

    def wait(self, condition: Callable[[], object], seconds: float, step_s: float = 0.5) -> bool:
        """Let time pass until a condition holds, and return whether it does."""
        for _ in range(round(seconds / step_s)):
            if condition():
                return True
            self.run(step_s)
        return bool(condition())

    def call(self, method: str, *arguments: Any, **options: Any) -> Any:
        """Call a method of the client. `self.client` has a thread, which a fork would lose."""
        self.simulation.note(f'request: {method} {str(arguments)[:60]}')
        work = getattr(self.crew.client, method)(*arguments, **options)
        answer = self._link.start(work.__await__())
        self.run_until(answer.done, 300)
        return answer.result()

    def ask(self, method: str, *arguments: Any, **options: Any) -> MusterError | None:
        """The same, but return the client's error."""
        try:
            self.call(method, *arguments, **options)
        except MusterError as error:
            if error is self._link.failure:
                raise
            self.simulation.note(f'request: {method}: {error}')
            return error
        return None

    def _look_after(self) -> None:
        """People confirm steps, and answer alerts."""
        self.simulation.agenda.after(1.0, self._look_after)
        waiting = self.at_step(CONFIRM)
        self._waited_s = self._waited_s % WORK_S + 1.0 if waiting else 0.0
        if self._waited_s == WORK_S:
            self.crew.apply(Remedy('', 'confirm', {'task_id': waiting[0].id}))
        if self.answers_alerts:
            self._operator.look()

    def _tricky(self, spec: TaskSpec, world: World) -> Any:
        """Build a skill that asks for help the first time, and then only walks."""
        if self._has_asked:
            return GoTo(spec, world)
        self._has_asked = True
        asks = SkillStep(outcome=Outcome.TASK_FAILED, detail='jammed', trouble=Trouble.NEEDS_HELP)
        return SimpleNamespace(step=lambda body: asks)

    def _action(self, spec: TaskSpec, world: World) -> Skill:
        """Build muster's skill for ROS actions, with a model in place of the server."""
        mapping: Any = SimpleNamespace(
            requests=lambda *_: [None], entry=SimpleNamespace(walk=True)
        )
        goal: Any = partial(Goal, lambda: self.simulation.agenda.now)
        return CallSkill(Binding(mapping, GoTo, str, goal, Twist2D), spec, world)


class CarefulOperator(Operator):
    """Has a step with an unknown outcome repeated, and repairs robots where they stand.

    A robot that has left stays where it is until an alert asks for its floor.
    """

    def _visit(self, code: str) -> None:
        if code != 'left_team':
            super()._visit(code)

    def _swap_battery(self, robot: str) -> None:
        """A robot that is on its way to a seat gets there first."""
        coordinator = self._run.robots[robot].coordinator
        stop = coordinator and coordinator._performer.state.last_stop
        if stop and (stop.has_arrived or not stop.is_wanted):
            super()._swap_battery(robot)

    def _follow(self, remedy: Remedy) -> None:
        if remedy.operation != 'confirm' or remedy.arguments.get('outcome', 'repeat') == 'repeat':
            super()._follow(remedy)

    def _prefers_to_carry(self, robot: str) -> bool:
        return robot in self._crew.in_workshop or self._crew.is_dismissed(robot)


class Work:
    """A user's skill that walks to its stop, if it has one, and never looks at its pose again."""

    def __init__(self, spec: TaskSpec, world: World) -> None:
        self._walk = GoTo(spec, world) if spec.stops else None
        self._since: float | None = None

    def step(self, body: BodyView) -> SkillStep:
        if self._since is None:
            if self._walk and (walked := self._walk.step(body)).outcome is not Outcome.SUCCEEDED:
                return walked
            self._since = body.now_s
        if (share := (body.now_s - self._since) / WORK_S) < 1:
            return SkillStep(activity='working', progress=share)
        return SkillStep(outcome=Outcome.SUCCEEDED, progress=1.0)


class Goal:
    """Behaves like a goal on an action server that obeys a cancellation."""

    name, answer, progress, activity = 'action', None, 0.5, 'working'

    def __init__(self, clock: Callable[[], float], *request: object) -> None:
        self.must_repeat = self._is_cancelled = False
        self._clock, self._until = clock, clock() + WORK_S

    @property
    def end(self) -> End | None:
        if self._is_cancelled:
            return End(Outcome.ROBOT_FAILED, 'cancelled')
        return End(Outcome.SUCCEEDED, '') if self._clock() > self._until else None

    @property
    def is_running(self) -> bool:
        return self.end is None

    def suspend(self) -> None:
        self.cancel()
        self.must_repeat = self._is_cancelled

    def cancel(self) -> None:
        self._is_cancelled |= self.is_running
