# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A team whose robots have computers of their own: one host for each robot and its body, one for
the operator, who hears everything and records it for the judges of `muster.invariants`."""

from __future__ import annotations

import contextlib
import fcntl
import math
import os
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Collection, Iterator
from itertools import count, pairwise
from multiprocessing import Pipe
from multiprocessing.connection import Connection
from pathlib import Path
from types import TracebackType

from tests.waiting import wait_until

from muster.core.coordinator.base.views import RobotView, TeamView
from muster.core.ledger.task import Task
from muster.core.types import Cancel, Pose2D, Stop, Submit, TaskSpec, TaskState
from muster.dashboard.recorder import Recorder
from muster.invariants import Record
from muster.invariants.check import check_all
from muster.invariants.progress import ProgressBounds
from muster.invariants.record import ALERT_RAISED, PROCESS_EXITED, PROCESS_STARTED
from muster.runtime.files.team_file import read_team
from muster.runtime.processes.process_specs import ProcessSpec, RestartPolicy
from muster.runtime.processes.supervisor import Exited, Started, Supervisor
from muster.scenarios.play.summary import progress_bounds

from .hosts import DIES_WITH_US, Host, Switch

PATIENCE_S = 150.0
"""[s] A robot that is started on a machine with thirty other things to do takes a minute."""
SLACK_S = 30.0
"""[s] on top of what the team's constants allow: a busy machine may take its time, and no majority
can talk while some faults last."""
PLACES = {'a': 0.0, 'b': 2.0, 'c': 4.0, 'd': 6.0, 'e': 8.0}
"""Names and x [m] of places in a row, a robot at each in the beginning."""
DISK_KB = 32 * 1024
"""Of the file system that a robot's log is on."""
NETWORK = {
    # Shared memory would reach from one host into the other.
    'FASTDDS_BUILTIN_TRANSPORTS': 'UDPv4',
    'ROS_AUTOMATIC_DISCOVERY_RANGE': 'SUBNET',
    'MUSTER_TRUSTED_NETWORK': '1',
    'ROS_DOMAIN_ID': '0',
}


class HostedTeam:
    """A context manager; a team is ready when it is entered.

    Robots that die are started again after a second.
    """

    def __init__(self, folder: Path, size: int = 5, disk_kb: int = DISK_KB) -> None:
        self._disk_kb = disk_kb
        self.names = tuple(f'r{number + 1}' for number in range(size))
        self.folder = folder
        self.data = folder / 'data'
        self.team: TeamView | None = None
        self.robots: dict[str, RobotView] = {}
        self.is_judged = False
        """Nothing has happened since `judge` found everything in order."""
        self._tasks: tuple[Task, ...] = ()
        self._numbers = count(1)
        self._cleanup = contextlib.ExitStack()

    def __enter__(self) -> HostedTeam:
        with self._cleanup:
            self._open()
            self._cleanup = self._cleanup.pop_all()
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self._cleanup.close()

    def _open(self) -> None:
        self.team_file = self._write_files()
        self.record = self._cleanup.enter_context(
            Recorder(self.folder / 'events.jsonl', time.time)
        )
        switch = self.switch = self._cleanup.enter_context(Switch())
        self.hosts: dict[str, Host] = {
            name: self._cleanup.enter_context(Host(name, f'10.83.0.{number}', switch))
            for number, name in enumerate((*self.names, 'operator'), start=1)
        }
        self._pipe = self._start_operator()
        self._bodies: dict[str, subprocess.Popen[bytes]] = {}
        for name, x in zip(self.names, PLACES.values(), strict=False):
            self.hosts[name].mount_small_disk(self.data / name, self._disk_kb)
            self._start_body(name, Pose2D(x, 0.0))
        specs = [self._robot_spec(name) for name in self.names]
        self._supervisor = self._cleanup.enter_context(Supervisor(specs, self.folder / 'logs'))
        self._begin()

    def _begin(self) -> None:
        self.start(*self.names)
        self.until(self.is_whole, 'a team that is ready')

    # Processes

    def start(self, *names: str) -> None:
        """Start robots that were stopped or have died."""
        for started in self._supervisor.start(*names):
            self._note(started)

    def kill(self, *names: str) -> None:
        """SIGKILL, as a crash, and wait for the end; they are started again after a second."""
        begun = len(self.record.history)
        for name in names:
            assert self._supervisor.kill(name), f'{name} does not run'
        self.until(lambda: len(self.heard(PROCESS_EXITED, since=begun)) == len(names), 'the end')

    def cut_power(self, *names: str) -> None:
        """Whole computers stop at once, and are off the network, until `restore_power`."""
        self.kill(*names)
        self._supervisor.stop(*names)
        for name in names:
            _end(self._bodies[name])
            self.hosts[name].pull_out()

    def restore_power(self, *names: str) -> None:
        """They start with what is on their disks; their bodies stand where they stood."""
        for name in names:
            self.hosts[name].plug_in()
            if name in self._bodies:
                words = (self.folder / f'{name}.pose').read_text().split()
                self._start_body(name, Pose2D(*map(float, words)))
        self.start(*names)

    @contextlib.contextmanager
    def is_paused(self, name: str) -> Iterator[None]:
        """SIGSTOP, until the end of the block.

        The record has it as dead meanwhile: nobody commands its body, which stops by itself.
        """
        pid = self._supervisor.pids[name]
        threads = Path(f'/proc/{pid}/task')

        def is_stopped() -> bool:
            states = (one.read_text().rpartition(')')[2] for one in threads.glob('*/stat'))
            return all(state.startswith(' T') for state in states)

        with (self.folder / f'{name}.lock').open() as lock:  # See robot_process.py.
            fcntl.flock(lock, fcntl.LOCK_EX)
            self.last(0.1)  # It now waits for the lock, with a command that will be stale.
            os.kill(pid, signal.SIGSTOP)
            self.until(is_stopped, 'a pause')
        self._note(Exited(name, pid, -signal.SIGSTOP, None))
        yield
        os.kill(pid, signal.SIGCONT)
        self._note(Started(name, pid, 1))

    @contextlib.contextmanager
    def parted(self, *sides: Collection[str]) -> Iterator[None]:
        """No side hears another. The operator, who is on none, hears all."""
        with contextlib.ExitStack() as cuts:
            for side in sides:
                others = [self.hosts[name] for one in sides if one is not side for name in one]
                for name in side:
                    cuts.enter_context(self.hosts[name].drops(of=others))
            yield

    def fill_disk(self, name: str) -> None:
        """Leave no room on the disk of a robot's log but what the log has set aside."""
        ballast = self.data / name / 'ballast'
        self.hosts[name].run('sh', '-c', f'! cat /dev/zero > {ballast}')

    def clear_disk(self, name: str) -> None:
        self.hosts[name].run('rm', str(self.data / name / 'ballast'))

    def moved_since(self, name: str, steady: float, until: float = math.inf) -> bool:
        """Whether a body has begun to move between two moments."""
        lines = (self.folder / f'{name}_body.log').read_text().splitlines()
        changes = [line.split() for line in lines]
        return any(steady < float(at) < until and moving == '1' for at, moving in changes)

    def farthest_from(self, pose) -> str:
        return max(PLACES, key=lambda place: abs(PLACES[place] - pose.x))

    # Conditions

    def until(
        self, condition: Callable[[], object], what: str, patience_s: float = PATIENCE_S
    ) -> None:
        """Wait; fails the test when the condition does not come to hold."""
        wait_until(condition, lambda: f'{what}\n{self._portrait()}', patience_s, step=self._work)

    def last(self, seconds: float) -> None:
        """Let a fault last for a while."""
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            self._work()

    def is_whole(self) -> bool:
        """Every robot runs, is fit, and is led by the same leader."""
        return (
            self.team is not None
            and self.leader(self.names) != ''
            and self.team.leader == self.leader(self.names)
            and all(one.is_alive and (one.is_fit or one.is_witness) for one in self.team.robots)
        )

    def leader(self, among: Collection[str]) -> str:
        """Whom all of these robots follow, as they last said; empty when they do not agree."""
        leaders = {self.robots[name].leader if name in self.robots else '' for name in among}
        return leaders.pop() if len(leaders) == 1 else ''

    def others(self, *names: str) -> tuple[str, ...]:
        """All robots but these."""
        return tuple(name for name in self.names if name not in names)

    def heard(self, kind: str, robot: str = '', since: int = 0) -> list[Record]:
        """Events of a kind, of one robot or of all, from a position in the record on."""
        return [
            one
            for one in self.record.history[since:]
            if one.kind == kind and robot in ('', one.robot)
        ]

    def alert(self, robot: str, code: str) -> str:
        """The text of an alert that a robot has raised; empty while it has not."""
        alerts = self.heard(ALERT_RAISED, robot)
        return next((one.detail for one in alerts if one.data['code'] == code), '')

    # Work

    def submit(self, *stops: str, earliest_start_s: float = 0.0) -> str:
        """Ask for a walk; returns the request's id."""
        request_id = f'walk {next(self._numbers)}'
        spec = TaskSpec(
            kind='go_to',
            stops=tuple(Stop(place=place) for place in stops),
            earliest_start_s=earliest_start_s,
            retries=5,
        )
        self._pipe.send(Submit(request_id, spec))
        return request_id

    def lengthen_task_list(self, length: int) -> None:
        """Submit and cancel tasks until the ledger has so many."""
        begins = time.time() + 3000.0
        missing = range(length - len(self._tasks))
        added = [self.submit('a', earliest_start_s=begins) for _ in missing]
        self.until(lambda: all(map(self.task, added)), 'the added tasks')
        for task in self._tasks:
            if task.request_id in added:
                self._pipe.send(Cancel(f'cancel {task.request_id}', task.id))
        self.until(lambda: all(task.state.is_final for task in self._tasks), 'no open work')

    def task(self, request_id: str) -> Task | None:
        """As the leader last told it."""
        return next((one for one in self._tasks if one.request_id == request_id), None)

    def attempt(self, request_id: str) -> int:
        """How often a task has been awarded."""
        task = self.task(request_id)
        return task.attempt if task is not None else 0

    def performer(self, request_id: str, state: TaskState = TaskState.EXECUTING) -> str:
        """Who has a task, or had it last, once it has got so far."""

        def is_so() -> bool:
            task = self.task(request_id)
            return task is not None and task.state >= state

        self.until(is_so, f'{request_id} {state.name}')
        task = self.task(request_id)
        assert task is not None
        return task.robot

    def finish(self, *request_ids: str) -> None:
        """Wait until tasks are done."""
        for request_id in request_ids:
            self.performer(request_id, TaskState.DONE)
            task = self.task(request_id)
            assert task is not None and task.state is TaskState.DONE, task

    def judge(self) -> None:
        """Wait until all is over; then I1 to I4 must hold for everything that has happened."""
        self.until(self.is_whole, 'a whole team')
        self.until(lambda: all(task.state.is_final for task in self._tasks), 'no open work')
        team, _ = read_team(self.team_file)
        reaward_s, award_s = progress_bounds(team.coordination, team.stopping_s)
        self.record.note_ledger(self._tasks, lambda spec: self.names)
        bounds = ProgressBounds(
            self.names, team.coordination.schedule_capacity, reaward_s + SLACK_S, award_s + SLACK_S
        )
        history = sorted(self.record.history, key=lambda record: record.steady)
        for verdict in check_all(history, bounds):
            assert verdict.holds, f'{verdict.invariant}: {verdict.offences}'
            assert verdict.checked, f'{verdict.invariant} was not put to the test'
        self.is_judged = True

    # Behind the scenes

    def _work(self) -> None:
        for change in self._supervisor.poll():
            self._note(change)
        if self._pipe.poll(0.02):
            told = self._pipe.recv()
            if isinstance(told, Record):
                self.record.add(told)
            else:
                name, value = told
                if name == 'team':
                    self.team = value
                elif name == 'tasks':
                    self._tasks = value
                else:
                    self.robots[name] = value

    def _note(self, change: object) -> None:
        match change:
            case Started(name, pid):
                self.record.note(PROCESS_STARTED, subject=name, data={'name': name, 'pid': pid})
            case Exited(name, pid, status):
                data = {'name': name, 'pid': pid, 'status': status}
                self.record.note(PROCESS_EXITED, subject=name, data=data)

    def _portrait(self) -> str:
        lines = [f'team: {self.team}']
        lines += [
            f'{name}: follows {view.leader or "nobody"} in term {view.term}, life '
            f'{view.incarnation}, at {view.task_id or "nothing"}, {view.unfit_reason or "fit"}'
            for name, view in sorted(self.robots.items())
        ]
        lines += [f'{one.request_id}: {one.state.name}, {one.robot}' for one in self._tasks[-5:]]
        lines += [
            f'{one.at:.2f} {one.robot} {one.kind} {one.subject} {one.task_id} {one.detail[:99]}'
            for one in self.record.history[-40:]
        ]
        return '\n'.join(lines)

    def _start_operator(self) -> Connection:
        mine, its = Pipe()
        script = Path(__file__).with_name('operator_process.py')
        with its, (self.folder / 'operator.log').open('ab') as log:
            process = subprocess.Popen(
                (
                    *DIES_WITH_US,
                    *self.hosts['operator'].inside,
                    sys.executable,
                    str(script),
                    str(its.fileno()),
                    *self.names,
                ),
                env={**os.environ, **NETWORK},
                pass_fds=(its.fileno(),),
                stdout=log,
                stderr=log,
            )
        self._cleanup.callback(_end, process)
        return mine

    def _start_body(self, name: str, pose: Pose2D) -> None:
        script = Path(__file__).parents[1] / 'ros' / 'lone_body.py'
        with (self.folder / f'{name}_body.log').open('ab') as log:
            self._bodies[name] = process = subprocess.Popen(
                (
                    *DIES_WITH_US,
                    *self.hosts[name].inside,
                    sys.executable,
                    str(script),
                    name,
                    str(self.folder / f'{name}.pose'),
                    str(pose.x),
                    str(pose.y),
                    str(pose.yaw),
                ),
                env={**os.environ, **NETWORK},
                stdout=log,
            )
        self._cleanup.callback(_end, process)

    def _robot_spec(self, name: str) -> ProcessSpec:
        script = Path(__file__).with_name('robot_process.py')
        program = sys.executable, str(script), str(self.folder / f'{name}.lock')
        arguments = ('--team', str(self.team_file), '--robot', name, '--data', str(self.data))
        return ProcessSpec(
            name=name,
            package='util-linux',
            executable='nsenter',
            arguments=(*self.hosts[name].inside[1:], *program, *arguments),
            environment=NETWORK,
            robot=name,
            restart=RestartPolicy(delay_s=1.0, limit=100),
        )

    def _write_files(self) -> Path:
        names = list(PLACES)
        (self.folder / 'hall.yaml').write_text(
            'name: hall\nbounds: [-1, -2, 10, 2]\nplaces:\n'
            + ''.join(f'  {name}: {{x: {x}, y: 0.0}}\n' for name, x in PLACES.items())
            + 'lanes:\n'
            + ''.join(f'  - [{a}, {b}]\n' for a, b in pairwise(names))
        )
        path = self.folder / 'hosted.yaml'
        path.write_text(
            'team: hosted\nworld: hall.yaml\nnetwork: subnet\nrobots:\n'
            + ''.join(
                f'  - {{name: {name}, squad: alpha, start: [{x}, 0, 0], capabilities: [walk]}}\n'
                for name, x in zip(self.names, PLACES.values(), strict=False)
            )
            + 'skills:\n  go_to: {requires: [walk], stops: [1, 8]}\n'
            'body: {radius_m: 0.25, deceleration: 0.8}\n'
            # The hall has one lane, so teammates have to pass a silent robot.
            'coordination: {timing: wifi, dead_spot_m: 0}\n'
        )
        return path


def _end(process: subprocess.Popen[bytes]) -> None:
    process.kill()
    process.wait()
