# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What is done to teams of hundreds to see what grows with them."""

from __future__ import annotations

import random
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import TypeAlias

from harness import percentile
from parts.scale.fleet import SQUAD, TEAM, Fleet

from muster.core.allocation.search.warm import warm
from muster.core.coordinator.base.wire import encode_message, envelope_bytes
from muster.core.membership.config import MembershipConfig
from muster.core.membership.messages import Heartbeat
from muster.core.types import GroupId, RobotId, RobotReport

SETTLED_S = 8.0
"""Elections are over, and every squad has joined the team."""
TALK_S = 5.0
WORK_EVERY_S = 10.0
"""Each robot gets a task as often, on average."""
PATIENCE_S = 60.0
LOOK_S = 0.02
"""Between looks at who is missed."""
LOSS = 0.1


@dataclass(frozen=True)
class Effort:
    """How large the teams are."""

    sizes: Sequence[int]
    """Robots of the teams whose talk is measured."""
    work: Sequence[int]
    """Robots, and tasks that they are given at one moment."""
    crash: int
    """Robots of the team in which some crash."""
    loss: Sequence[int]
    """Robots on a network that loses much, and for how many seconds."""


FULL = Effort((8, 64, 512, 2048), (1024, 10_000), 512, (512, 600))
QUICK = Effort((8, 64), (64, 600), 64, (16, 60))


@dataclass(frozen=True)
class Figure:
    """One result."""

    name: str
    value: float
    how: str
    robots: int = 0
    """Of the team, where several were measured."""

    @property
    def label(self) -> str:
        return f'{self.name}_{self.robots}' if self.robots else self.name


Trial: TypeAlias = Callable[[Effort, Callable[[str], None]], Iterator[Figure]]


def talk(effort: Effort, tell: Callable[[str], None]) -> Iterator[Figure]:
    """What each robot says while all get work now and then."""
    said: list[tuple[float, float]] = []
    for robots in effort.sizes:
        tell(f'talk of {robots} robots')
        messages, size = _said(robots)
        said.append((messages, size))
        yield Figure('msgs_per_robot_s', messages, 'sent by each, at work', robots)
        yield Figure('bytes_per_robot_s', size, 'the same', robots)
        flat, flat_size = _all_to_all(robots)
        yield Figure('flat_msgs_per_robot_s', flat, 'if each told all that it lives', robots)
        yield Figure('flat_bytes_per_robot_s', flat_size, 'the same', robots)
    for name, rates in zip(('msgs', 'bytes'), zip(*said, strict=True), strict=True):
        yield Figure(f'{name}_growth', max(rates) / min(rates), 'most by fewest, all sizes')


def _said(robots: int) -> tuple[float, float]:
    """Envelopes and bytes per robot and second."""
    fleet = Fleet(robots)

    def work() -> None:
        fleet.submit(max(1, round(robots / WORK_EVERY_S)))
        fleet.agenda.after(max(1.0, WORK_EVERY_S / robots), work)

    fleet.agenda.at(SETTLED_S / 2, work)
    fleet.run(SETTLED_S)
    sent, size = fleet.sent, fleet.sent_bytes
    fleet.run(SETTLED_S + TALK_S)
    share = robots * TALK_S
    return (fleet.sent - sent) / share, (fleet.sent_bytes - size) / share


def _all_to_all(robots: int) -> tuple[float, float]:
    """The same for heartbeats alone, in a team in which everybody tells everybody."""
    kind, payload = encode_message(Heartbeat(sent_at=1.0, report=RobotReport()))
    rate = (robots - 1) / MembershipConfig().report_s
    return rate, rate * envelope_bytes(TEAM, 'r1', 'r2', kind, len(payload))


def work(effort: Effort, tell: Callable[[str], None]) -> Iterator[Figure]:
    """Very many tasks at one moment."""
    robots, tasks = effort.work
    tell(f'{tasks} tasks for {robots} robots')
    warm()
    fleet = Fleet(robots, capacity=2 * -(-tasks // robots))
    fleet.run(SETTLED_S)
    since, events = fleet.agenda.now, fleet.agenda.count
    wall, processor = time.perf_counter(), time.process_time()
    fleet.submit(tasks)
    while fleet.awarded() < tasks and fleet.agenda.now < since + PATIENCE_S:
        fleet.run(fleet.agenda.now + 0.1)
        tell(f'  {fleet.awarded()} after {fleet.agenda.now - since:.1f} s')
    wall, processor = time.perf_counter() - wall, time.process_time() - processor
    how = f'{fleet.awarded()} of {tasks} tasks to {robots} robots'
    yield Figure('virtual_s_to_allocate', fleet.agenda.now - since, how)
    yield Figure('wall_s_for_it', wall, 'one process')
    yield Figure('processor_s_for_it', processor, 'the same without what others took')
    rate = (fleet.agenda.count - events) / processor
    yield Figure('sim_events_per_s', rate, 'meanwhile, per second of the processor')


def crash(effort: Effort, tell: Callable[[str], None]) -> Iterator[Figure]:
    """A robot of every second squad dies, at any moment of a second, whether it leads or not."""
    robots = effort.crash
    tell(f'crashes among {robots} robots')
    fleet = Fleet(robots)
    fleet.run(SETTLED_S)
    rng = random.Random(robots)
    crashes: dict[RobotId, float] = {}
    for first in range(0, robots, 2 * SQUAD):
        victim = f'r{first + rng.randrange(min(SQUAD, robots - first))}'
        crashes[victim] = SETTLED_S + rng.random()
        fleet.agenda.at(crashes[victim], lambda victim=victim: fleet.crash(victim))
    noticed: dict[RobotId, float] = {}
    while len(noticed) < len(crashes) and fleet.agenda.now < SETTLED_S + PATIENCE_S:
        fleet.run(fleet.agenda.now + LOOK_S)
        for robot in _missed(fleet):
            if robot in crashes and crashes[robot] <= fleet.agenda.now:
                noticed.setdefault(robot, fleet.agenda.now - crashes[robot])
    took = [noticed.get(robot, PATIENCE_S) for robot in crashes]
    how = f'until its squad counts on it no more; {len(took)} crashes, {robots} robots'
    yield Figure('detect_s_p50', percentile(took, 50), how)
    yield Figure('detect_s_p99', percentile(took, 99), 'the same')


def loss(effort: Effort, tell: Callable[[str], None]) -> Iterator[Figure]:
    """A network that loses a tenth of everything, and no robot that fails."""
    robots, seconds = effort.loss
    tell(f'{robots} robots on a bad network for {seconds} s')
    fleet = Fleet(robots)
    fleet.run(SETTLED_S)
    fleet.loss = LOSS
    missed = _missed(fleet)
    leaders = _names(fleet)
    alarms = changes = 0
    end = SETTLED_S + seconds
    while fleet.agenda.now < end:
        fleet.run(min(fleet.agenda.now + 5 * LOOK_S, end))
        before, missed = missed, _missed(fleet)
        alarms += len(missed - before)
        led_before, leaders = leaders, _names(fleet)
        changes += sum(leaders.get(squad) != name for squad, name in led_before.items())
        if round(fleet.agenda.now / (5 * LOOK_S)) % 600 == 0:
            tell(f'  {alarms} false alarms, {changes} new leaders at {fleet.agenda.now:.0f} s')
    how = f'robots taken for dead; {robots} for {seconds} s, {fleet.lost} envelopes lost'
    yield Figure('false_alarms', float(alarms), how)
    yield Figure('needless_elections', float(changes), 'squads that changed their leader')


def _missed(fleet: Fleet) -> set[RobotId]:
    """On whom their squads do not count, because they are silent."""
    now = fleet.agenda.now
    return {
        robot
        for leader in fleet.leaders().values()
        for robot in leader.peers
        if leader.watch is not None and not leader.watch.is_alive(robot, now)
    }


def _names(fleet: Fleet) -> dict[GroupId, RobotId]:
    return {squad: leader.config.me for squad, leader in fleet.leaders().items()}


TRIALS: Mapping[str, Trial] = {trial.__name__: trial for trial in (talk, work, crash, loss)}
