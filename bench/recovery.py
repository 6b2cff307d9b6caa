# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How soon a team of five real robots is at work again after one was killed.

Figures: docs/reference/benchmarks.md. How each is measured: `README.md` in this folder.
"""

from __future__ import annotations

import shutil
import statistics
import sys
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from itertools import count
from pathlib import Path

from aims import Aim, Bound
from award_team import ROBOTS, AwardTeam, TeamError
from harness import Report, parser, publish
from muster_msgs.msg import Event, Stop, TaskRequest, TaskSpec

from muster.core.coordinator.base.replica import Boot, encode_records
from muster.core.ledger.commands import RefuseRequest, encode_command
from muster.core.ledger.ledger import Ledger
from muster.core.membership.config import MembershipConfig
from muster.core.raft import Entry, HardState, Membership, RaftConfig, Snapshot
from muster.runtime.storage.wal import WriteAheadLog

KILLS = 10
RESTARTS = 3
ANSWERS = 50_000
"""Requests that the snapshot of a long log has answered."""
FOLDER = Path(__file__).resolve().parents[1] / 'build' / 'bench' / 'recovery'
TIMING = 'wifi'
"""The profile of the team that ships."""
LEASE_S = MembershipConfig().lease_s
AIMS = {
    'reaward_s': Aim(Bound.AT_MOST, LEASE_S + 1.0),
    'reaward_max_s': Aim(Bound.AT_MOST, LEASE_S + 1.0),
    'reaward_of_leader_s': Aim(Bound.AT_MOST, LEASE_S + 1.0),
}


@dataclass
class Recovery:
    """Seconds, one for each time that a robot was killed."""

    reaward: list[float] = field(default_factory=list)
    """From SIGKILL of a robot at work to the start of its task by another."""
    reaward_of_leader: list[float] = field(default_factory=list)
    """The same where the robot led as well."""
    failover: list[float] = field(default_factory=list)
    """From SIGKILL of the leader to the next."""
    restart: list[float] = field(default_factory=list)
    """From the start of a process to its part in the team."""
    restart_with_long_log: list[float] = field(default_factory=list)


class Trial:
    """One team, whose robots are killed one after the other."""

    def __init__(self, team: AwardTeam) -> None:
        self._team = team
        self._numbers = count(1)

    def kill_at_work(self, result: Recovery, is_leader: bool) -> None:
        """Kill a robot that works, wait until another has its task, and bring it back."""
        team = self._team
        victim = team.leader if is_leader else next(one for one in ROBOTS if one != team.leader)
        task_id = self._put_to_work(victim)
        begun = len(team.events)
        killed_at = team.kill(victim)
        started_at = self._heard('execution_started', begun, lambda one: one.task_id == task_id)
        if is_leader:
            elected_at = self._heard('leader_elected', begun)
            result.failover.append(elected_at - killed_at)
            result.reaward_of_leader.append(started_at - killed_at)
        else:
            result.reaward.append(started_at - killed_at)
        self._ask(TaskRequest(operation=TaskRequest.CANCEL, task_id=task_id))
        result.restart.append(self.restart(victim))

    def restart(self, robot: str) -> float:
        """Start a robot that was killed; returns how long it takes to join."""
        team = self._team
        begun = len(team.events)
        started_at = team.start(robot)
        joined_at = self._heard('robot_joined', begun, lambda one: one.subject == robot)
        team.until(team.is_ready, 'a whole team')
        return joined_at - started_at

    def _put_to_work(self, robot: str) -> str:
        """Have a robot walk to the place in front of it, which it never reaches: its body stands
        still."""
        begun = len(self._team.events)
        self._ask(
            TaskRequest(
                operation=TaskRequest.SUBMIT,
                spec=TaskSpec(
                    kind='go_to',
                    stops=[Stop(place=f'p{ROBOTS.index(robot)}_1')],
                    robots_needed=1,
                    exclusive=True,
                    retries=100,
                ),
            )
        )
        self._heard('task_started', begun)
        event = next(one for _, one in self._team.events[begun:] if one.kind == 'task_started')
        if event.subject != robot:
            raise TeamError(f'{event.subject} works instead of {robot}, who is nearer')
        return str(event.task_id)

    def _ask(self, request: TaskRequest) -> None:
        request.request_id = f'recovery {next(self._numbers)}'
        self._team.ask(request)

    def _heard(
        self, kind: str, begun: int, fits: Callable[[Event], bool] = lambda event: True
    ) -> float:
        """When an event was heard; waits for it."""

        def moments() -> Iterable[float]:
            events = self._team.events[begun:]
            return [at for at, one in events if one.kind == kind and fits(one)]

        self._team.until(moments, kind)
        return next(iter(moments()))


def measure(folder: Path, domain: int, kills: int, tell: Callable[[str], None]) -> Recovery:
    """Measure everything, with one team whose logs are short and one whose logs are long."""
    result = Recovery()
    _clear(folder)
    with AwardTeam(folder, domain, TIMING) as team:
        trial = Trial(team)
        for number in range(kills):
            trial.kill_at_work(result, is_leader=False)
            tell(f'  {number + 1}: at work elsewhere after {result.reaward[-1]:.2f} s')
            trial.kill_at_work(result, is_leader=True)
            tell(f'  and after {result.reaward_of_leader[-1]:.2f} s when it led')
    _clear(folder)
    for robot in ROBOTS:
        _write_long_log(folder / robot / 'log', f'five/{robot}')
    with AwardTeam(folder, domain, TIMING) as team:
        trial = Trial(team)
        for _ in range(min(kills, RESTARTS)):
            victim = next(one for one in ROBOTS if one != team.leader)
            team.kill(victim)
            result.restart_with_long_log.append(trial.restart(victim))
    tell(f'  restart with a long log: {result.restart_with_long_log[-1]:.2f} s')
    return result


def _clear(folder: Path) -> None:
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)


def _write_long_log(folder: Path, owner: str) -> None:
    """As long as one gets: a large snapshot, and entries until just before the next."""
    ledger = Ledger()
    for number in range(ANSWERS):
        ledger.apply(RefuseRequest(f'old {number}', 'the roadmap has no such place', 1.0))
    entries = [
        Entry(
            ANSWERS + number,
            1,
            encode_command(RefuseRequest(f'new {number}', 'the roadmap has no such place', 2.0)),
        )
        for number in range(1, RaftConfig(me='r1', voters=ROBOTS).compact_every - 100)
    ]
    snapshot = Snapshot(ANSWERS, 1, Membership(ROBOTS), ledger.encode())
    with WriteAheadLog(folder, owner) as log:
        log.append(encode_records([Boot(1), HardState(1), snapshot, *entries]))


def report(result: Recovery) -> Report:
    """The table, with the aims."""
    made = Report(
        'recovery',
        'Five robots on real DDS, one of them killed at a time: seconds',
        ('figure', 'median', 'longest', 'aim', 'met'),
    )
    for name, samples in {
        'reaward': result.reaward,
        'reaward_of_leader': result.reaward_of_leader,
        'failover': result.failover,
        'restart': result.restart,
        'restart_with_long_log': result.restart_with_long_log,
    }.items():
        figures = {f'{name}_s': statistics.median(samples), f'{name}_max_s': max(samples)}
        made.figures.update(figures)
        aims = [(AIMS[one], value) for one, value in figures.items() if one in AIMS]
        is_met = all(aim.is_met_by(value) for aim, value in aims)
        made.row(
            f'{name}_s',
            *(f'{value:.2f}' for value in figures.values()),
            str(aims[0][0]) if aims else '',
            ('yes' if is_met else 'NO') if aims else '',
        )
        made.more[f'{name}_s'] = [round(one, 3) for one in samples]
    made.notes += [
        'reaward: from kill -9 of a robot at work to the start of its task by another.',
        'reaward_of_leader: the same where it led; the next waits for what it may have granted.',
        f'failover: from kill -9 of the leader to the next. Timing profile `{TIMING}`.',
        'restart: from the start of a process to its part in the team, loading Python included.',
        f'A long log: a snapshot of {ANSWERS:,} answers, and the most entries that can follow it.',
    ]
    return made


def main() -> int:
    options = parser(__doc__.split('\n\n')[0].replace('\n', ' '))
    options.add_argument('--kills', type=int, default=KILLS, help=f'by default {KILLS} of each')
    options.add_argument('--domain', type=int, default=94, help='ROS domain to use, by default 94')
    options.add_argument(
        '--folder', type=Path, default=FOLDER, help='for the logs, by default build/bench/recovery'
    )
    chosen = options.parse_args()

    def tell(line: str) -> None:
        print(line, file=sys.stderr, flush=True)

    try:
        kills = 2 if chosen.quick else chosen.kills
        result = measure(chosen.folder, chosen.domain, kills, tell)
    except TeamError as error:
        tell(str(error))
        return 1
    publish(report(result), chosen.json)
    return 0


if __name__ == '__main__':
    sys.exit(main())
