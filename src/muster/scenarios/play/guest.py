# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Plays a director's scenario to a team that somebody else has started.

It has none of the team's processes: faults are the business of its simulator, and a robot that is
killed comes back when whoever started it sees to that. Faults may leave the team without a
leader to tell the time, so with them it goes by the simulator's clock.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import partial

from muster.client.exits import FailedError, NoTeamError
from muster.client.jobs.archive_reader import has_left_ledger, read_tasks
from muster.client.ros.injector import Bite
from muster.client.ros.live_runs import team_environment
from muster.client.ros.team_link import TeamLink
from muster.core.ledger.receipts import task_number
from muster.core.ledger.task import Task
from muster.core.types import RobotId, TaskId
from muster.runtime.storage.archive import TaskFilter
from muster.scenarios.play.activity import Activity
from muster.scenarios.play.director import Ask, Break, Director, Scene
from muster.scenarios.play.loads import SimulatedLoads
from muster.scenarios.play.requests import RequestPlayer, cancelled_by, requests_over_ros
from muster.scenarios.play.simulated_time import SimulatedTime

SILENT_S = 30.0
"""[s] without word of the time after which waiting is given up."""
PERIOD_S = 0.1


class Guest:
    """One scenario, played to a team that has been found.

    Parameters
    ----------
    tell : takes a line for each answer of the team and of its simulator.

    Raises
    ------
    RefusedError
        if the scenario has faults, and the team no simulator.
    """

    def __init__(self, link: TeamLink, director: Director, tell: Callable[[str], None]) -> None:
        self.harmless: list[str] = []
        """Faults and requests that were refused, and faults that have not bitten."""
        self.cancelled: set[TaskId] = set()
        """By the scenario's own requests."""
        self._link = link
        self._director = director
        self._tell = tell
        self._told = 0
        self._activity = Activity()
        moves = director.scenario.loads
        self._injector = link.find_simulator() if director.scenario.faults or moves else None
        self._loads = SimulatedLoads(link.session.node, moves) if moves else None
        self._time = (
            SimulatedTime(link.session, SILENT_S) if director.scenario.faults else link.observer
        )
        self._began_at = self._time.now
        self._killed: dict[RobotId, int] = {}
        """Incarnations that are over, though the leader may not know yet, or be one of them."""

    def play(self) -> list[Task]:
        """Ask for everything, and return what was accepted when all of it has ended.

        Raises
        ------
        NoTeamError
            if nobody leads any more.
        FailedError
            at the time limit of a scenario with faults, whose targets might never turn up.
        """
        with requests_over_ros(self._director, team_environment()) as requests:
            tasks = self._play(requests)
        self.harmless += [str(one) for one in requests.lines if one.problem]
        self.cancelled = cancelled_by(requests.lines)
        return tasks

    def _play(self, requests: RequestPlayer) -> list[Task]:
        link, scenario = self._link, self._director.scenario
        ended: dict[TaskId, Task] = {}
        while min(link.observer.silence, self._time.silence) < SILENT_S:
            self._step()
            for line in requests.step(self._played_s, link.desk.answers):
                self._tell(str(line))
            mine = {answer.task_id for answer in link.desk.answers.values() if answer.accepted}
            listed = link.observer.tasks
            ended |= {one.id: one for one in listed if one.id in mine and one.state.is_final}
            has_moved = self._loads is None or self._loads.is_over
            if has_moved and self._director.is_over and link.desk.is_clear and requests.is_over:
                missing = mine - ended.keys()
                if all(has_left_ledger(one, listed) for one in missing):
                    tasks = (*ended.values(), *self._from_archive(missing))
                    return sorted(tasks, key=lambda task: task_number(task.id))
            if scenario.faults and self._played_s > scenario.time_limit_s:
                raise FailedError(
                    f'not over at its time limit of {scenario.time_limit_s:g} s; the team goes on '
                    'with what it has accepted: see `muster tasks`'
                )
        raise NoTeamError(
            f'no leader has been heard for {SILENT_S:.0f} s; what was accepted stays in the '
            'ledger: see `muster tasks` when the team is back'
        )

    def _from_archive(self, task_ids: set[TaskId]) -> list[Task]:
        """Tasks of an earlier run under the same ids, which have left the ledger since."""
        reading = read_tasks(self._link, TaskFilter(tuple(task_ids)), len(task_ids))
        tasks = self._link.finish(reading) if task_ids else []
        if lost := sorted(task_ids - {task.id for task in tasks}):
            raise FailedError(f'{", ".join(lost)} ended long ago, and no archive tells how')
        return tasks

    @property
    def _played_s(self) -> float:
        return self._time.now - self._began_at

    def _step(self) -> None:
        link = self._link
        scene = self._activity.complete(self._scene(), link.observer.robots, link.observer.tasks)
        for action in self._director.step(scene):
            match action:
                case Ask(submit):
                    link.desk.ask(submit)
                case Break(fault, robot):
                    assert self._injector is not None
                    if fault.failure == 'process_kill':
                        self._killed[robot] = self._incarnation(robot)
                    self._injector.inject(action.failure, partial(self._hear_bite, action))
        if self._loads is not None:
            self._loads.step(self._played_s)
        link.send_due()
        link.session.spin(PERIOD_S)
        for answer in list(link.desk.answers.values())[self._told :]:
            self._told += 1
            name = answer.request_id.removeprefix(self._director.id_prefix)
            self._tell(f'{name}: {answer.task_id or f"refused: {answer.reason}"}')

    def _scene(self) -> Scene:
        team = self._link.observer.team
        assert team is not None
        excluded = {name for name, life in self._killed.items() if life == self._incarnation(name)}
        excluded |= {one.robot for one in team.robots if one.is_witness}
        return Scene(
            now=self._played_s,
            node_time=self._link.now,
            leader=team.leader,
            alive=[x.robot for x in team.robots if x.is_alive and x.robot not in excluded],
            busy=[one.robot for one in team.robots if one.task_id],
            answers=self._link.desk.answers,
        )

    def _incarnation(self, robot: RobotId) -> int:
        view = self._link.observer.robots.get(robot)
        return view.incarnation if view else 0

    def _hear_bite(self, action: Break, bite: Bite) -> None:
        failure = action.fault.failure
        verb = 'took effect on' if bite.has_bitten else 'had no effect on'
        self._tell(f'{failure} {verb} {action.robot}: {bite.detail}')
        if not bite.has_bitten:
            self.harmless.append(f'{failure} of {action.robot}')
            if failure == 'process_kill':
                self._killed.pop(action.robot, None)
        self._director.broke(action, self._played_s)
