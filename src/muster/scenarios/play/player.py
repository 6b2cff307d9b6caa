# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Plays a director's scenario to a running team: carries out what is due, and records what became
of it."""

from __future__ import annotations

import itertools
import math
import time
from collections.abc import Callable
from dataclasses import dataclass

import msgspec
from std_msgs.msg import String

from muster.client.ros.injector import Bite, Injector
from muster.client.ros.request_desk import RequestDesk
from muster.client.ros.requester import Requester
from muster.core.types import Request, RequestId, Response, RobotId, Submit
from muster.invariants.record import (
    FAULT_INJECTED,
    RADIO_CHANGED,
    REQUEST_ANSWERED,
    REQUEST_PLAYED,
    REQUEST_SENT,
)
from muster.ros.base import names, qos
from muster.runtime.faults.links import Links
from muster.scenarios.play.activity import Activity
from muster.scenarios.play.director import Ask, Break, Director, Restart, Scene
from muster.scenarios.play.loads import SimulatedLoads
from muster.scenarios.play.requests import requests_over_ros
from muster.scenarios.runs.team_run import TeamRun

PATIENCE_S = 30.0
"""[s] of wall time that the simulator has to answer, once a fault has run out of patience."""
EXIT_S = 30.0
"""[s] within which a process is gone after SIGKILL, even on a busy computer."""
SETTLE_S = 1.5
"""[s] in which last words still arrive after everything is over."""


@dataclass
class _Asked:
    action: Break
    was_leader: bool
    due_s: float
    """Simulated time by which the fault must have taken effect."""
    deadline: float = math.inf
    """Steady time by which the answer must have come."""


class Player:
    """One scenario, played to one team."""

    def __init__(self, run: TeamRun, director: Director) -> None:
        self._run = run
        self._director = director
        self._activity = Activity()
        self._desk = RequestDesk()
        self._requester = Requester(run.session.node, self._desk, self._note_sending, run.observer)
        self._requester.on_refusal = lambda response: self._note_answer(response, '')
        self._injector = Injector(run.session.node)
        self.loads = SimulatedLoads(run.session.node, director.scenario.loads)
        self._asked: dict[int, _Asked] = {}
        self._numbers = itertools.count()
        self._ready_at = 0.0
        self._confirmations: set[RequestId] = set()
        self._requests = run.keep(requests_over_ros(director, run.live.environment))
        run.observer.hear_responses(self._note_answer)
        self._links, node = Links(), run.session.node
        node.create_subscription(
            String, names.of_team(node, names.LINKS), self._note_links, qos.STATE
        )

    @property
    def has_asked_all(self) -> bool:
        """The scenario has no more actions, and every request has its answer."""
        return (
            self._director.is_over
            and self._desk.is_clear
            and self._requests.is_over
            and self.loads.is_over
        )

    def begin(self) -> None:
        """The team is ready: the scenario's times count from now."""
        self._ready_at = self._run.now

    def play(self, show: Callable[[], None] = lambda: None) -> bool:
        """Play to the end. The team must be ready. False when the time limit came first."""
        run = self._run
        self.begin()
        limit = run.now + self._director.scenario.time_limit_s
        while not self._stays_over(show):
            if run.now > limit:
                return False
            self.step()
            run.work()
            show()
        return True

    def _stays_over(self, show: Callable[[], None]) -> bool:
        """Wait for the last records. A standing order may make a task of the last request in the
        meantime, which takes simulated time, however slowly that passes."""
        run = self._run
        wall_s, simulated_s = time.monotonic() + SETTLE_S, run.now + SETTLE_S
        while self._is_over():
            if time.monotonic() >= wall_s and run.now >= simulated_s:
                return True
            run.work()
            show()
        return False

    def step(self) -> None:
        """Carry out what is due now."""
        run = self._run
        team = run.observer.team
        tasks = run.observer.tasks
        scene = Scene(
            now=run.now - self._ready_at,
            node_time=run.now,
            leader=team.leader if team else '',
            witnesses=[one.name for one in run.plan.team.witnesses],
            alive=run.alive,
            busy=frozenset(name for name, view in run.observer.robots.items() if view.task_id),
            answers=self._desk.answers,
        )
        scene = self._activity.complete(scene, run.observer.robots, tasks)
        for action in self._director.step(scene):
            match action:
                case Ask(submit):
                    self._desk.ask(submit)
                case Restart(robot):
                    run.restart(robot)
                case Break(fault):
                    is_leader = action.robot == scene.leader
                    if fault.failure == 'process_kill':
                        self._kill(action, is_leader)
                    else:
                        self._inject(action, is_leader)
        for confirm in self._director.confirmations(scene.now, tasks, self._desk.answers):
            self._confirmations.add(confirm.request_id)
            self._desk.ask(confirm)
        for line in self._requests.step(scene.now, self._desk.answers):
            run.recorder.note(REQUEST_PLAYED, detail=str(line), data=msgspec.to_builtins(line))
        self.loads.step(scene.now)
        self._requester.work()
        self._give_up_waiting()

    def what_is_open(self) -> str:
        """What the time limit cut short, in words."""
        run = self._run
        still = [task.id for task in run.observer.tasks if not task.state.is_final]
        missing = [name for name in run.plan.team.member_names if name not in run.alive]
        parts = [
            f'tasks not ended: {", ".join(still)}' if still else '',
            '' if self._desk.is_clear and self._requests.is_over else 'requests not answered',
            f'robots not back: {", ".join(missing)}' if missing else '',
            '' if self._director.is_over else 'the scenario was not played to its end',
        ]
        limit = self._director.scenario.time_limit_s
        return f'time limit of {limit:.0f} s: {"; ".join(filter(None, parts))}'

    def _is_over(self) -> bool:
        """Everything was asked, answered, broken, brought back, and ended."""
        run = self._run
        known = {self._requester.own_id(task.request_id): task for task in run.observer.tasks}
        accepted = {request for request, answer in self._desk.answers.items() if answer.accepted}
        accepted -= self._confirmations
        done = [one for one in self._requests.lines if not one.problem]
        staying = len(run.plan.team.member_names) - sum(one.operation == 'leave' for one in done)
        return (
            self.has_asked_all
            and all(request in known for request in accepted)
            and all(task.state.is_final for task in known.values())
            and len(run.alive | set(run.dead)) >= staying
            and {one.task_id for one in done} <= {'', *(task.id for task in run.observer.tasks)}
        )

    def _kill(self, action: Break, was_leader: bool) -> None:
        run = self._run
        pid = run.kill(action.robot)
        killed_at = time.monotonic()
        while action.robot in run.running and time.monotonic() < killed_at + EXIT_S:
            run.work(0.01)
        is_gone = bool(pid) and action.robot not in run.running
        detail = f'process {pid} is gone' if is_gone else f'process {pid or "?"} is still there'
        self._note_fault(action, was_leader, Bite(bool(pid), is_gone, detail))

    def _inject(self, action: Break, was_leader: bool) -> None:
        number = next(self._numbers)
        self._asked[number] = _Asked(action, was_leader, self._run.now + action.patience_s)

        def answered(bite: Bite) -> None:
            if self._asked.pop(number, None) is not None:
                self._note_fault(action, was_leader, bite)

        self._injector.inject(action.failure, answered)

    def _give_up_waiting(self) -> None:
        silent = Bite(False, False, f'the simulator did not answer within {PATIENCE_S:.0f} s')
        for number, one in list(self._asked.items()):
            if self._run.now >= one.due_s:
                one.deadline = min(one.deadline, time.monotonic() + PATIENCE_S)
            if time.monotonic() > one.deadline:
                del self._asked[number]
                self._note_fault(one.action, one.was_leader, silent)

    def _note_fault(self, action: Break, was_leader: bool, bite: Bite) -> None:
        fault = action.fault
        data = {
            'failure': fault.failure,
            'accepted': bite.accepted,
            'has_bitten': bite.has_bitten,
            'has_fallen': bite.has_fallen,
            'companions': action.companions if fault.failure == 'partition' else (),
            'was_leader': was_leader,
            'severity': fault.severity,
            'duration_s': fault.duration_s,
        }
        self._run.recorder.note(
            FAULT_INJECTED, subject=action.robot, detail=bite.detail, severity=2, data=data
        )
        self._director.broke(action, self._run.now - self._ready_at)

    def _note_links(self, message: String) -> None:
        before, self._links = self._links, msgspec.json.decode(message.data, type=Links)
        if self._links.offline != before.offline:
            detail = f'without radio: {", ".join(self._links.offline) or "nobody"}'
            self._run.recorder.note(RADIO_CHANGED, detail=detail, data=self._links.offline)

    def _note_sending(self, request: Request, is_repeat: bool) -> None:
        data = {
            'request_id': request.request_id,
            'operation': 'submit' if isinstance(request, Submit) else 'confirm',
            'is_repeat': is_repeat,
        }
        self._run.recorder.note(REQUEST_SENT, data=data)

    def _note_answer(self, response: Response, robot: RobotId) -> None:
        own = self._requester.own_response(response)
        if not self._desk.answered(own):
            return
        data = {
            'request_id': response.request_id,
            'operation': 'confirm' if own.request_id in self._confirmations else 'submit',
            'accepted': response.accepted,
            'answered_by': robot,
        }
        self._run.recorder.note(
            REQUEST_ANSWERED, task_id=response.task_id, detail=response.reason, data=data
        )
