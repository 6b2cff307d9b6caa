# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keep a team of real processes at work, with a fault every few minutes.

The run passes if every task was done, every fault took effect, no process grew once its buffers
were full, and the team left no process or file behind. Two robots are never killed, so that their
memory is followed through the whole run. A leader holds some megabytes of plans, so a robot is
compared with itself in the same role. Every sample is kept in `usage.jsonl` in the run's folder.
"""

from __future__ import annotations

import argparse
import itertools
import json
import math
import os
import random
import signal
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from statistics import median
from typing import NamedTuple

import psutil

from muster.client import Client, NoTeamError, OutcomeUnknownError
from muster.core.types import TaskState
from muster.runtime.spare_memory import AFTER_S, TRIM_S

MUSTER = Path(sys.executable).with_name('muster')
FILL_MINUTES, FILL_TASKS = 60, 2000
"""The dashboard keeps an hour of traffic. The ledger keeps 500 ended tasks, and the log and the
lists of events keep up to 4,096 entries, of which a task makes four. Only the ledger's answers and
receipts fill for longer, by less than 0.5 kB a task."""
OPEN_TASKS = 8
SAMPLE_S, DRAIN_S, STOP_S = 10.0, 300.0, 60.0
CORNERS = ('north_west', 'north_east', 'south_west', 'south_east')
PLACES = ('shelf_a_north', 'shelf_b_south', 'shelf_c_north', 'shelf_d_south')
FAULTS = (
    'g1_1 process_kill',
    'g1_3 partition --duration 15',
    'g1_4 process_pause --duration 6',
    'g1_2 process_kill',
    'g1_4 partition --with g1_1 --duration 15',
    'g1_3 message_loss --duration 30',
)
KILLED = {fault.split()[0] for fault in FAULTS if 'kill' in fault}
FOLLOWED = {fault.split()[0] for fault in FAULTS} - KILLED
SETTLING = math.ceil((AFTER_S + TRIM_S) / SAMPLE_S) + 1
"""Samples within which a robot has returned the memory of a term as the leader."""
MOST_ELECTIONS = 40
"""To let the followed robots lead. An election has at least two candidates."""


class Use(NamedTuple):
    """What one process holds."""

    megabytes: float
    descriptors: float
    threads: float


MOST_GROWTH = Use(megabytes=2.0, descriptors=4, threads=2)
"""From the first to the last third of the time that is judged."""


class Sample(NamedTuple):
    """What the processes that are never killed hold at one moment."""

    leader: str
    uses: Mapping[str, Use]


def by_role(samples: Sequence[Sample], first: int = 0) -> dict[str, list[Use]]:
    """Return each process's series from sample `first` on.

    A robot has one series as a follower, which shows what its terms leave behind, and one for each
    term as the leader. The samples after a change of role belong to none.
    """
    series, term = defaultdict(list), 0
    for number, (leader, uses) in enumerate(samples[first:], start=first):
        recent = [one.leader for one in samples[max(number + 1 - SETTLING, 0) : number + 1]]
        term += len(set(recent[-2:])) - 1
        for name, use in uses.items():
            if name not in FOLLOWED:
                series[name].append(use)
            elif name not in recent:
                series[f'{name} as a follower'].append(use)
            elif set(recent) == {leader}:
                series[f'{name} as leader number {term + 1}'].append(use)
    return series


def growth(samples: Sequence[Use]) -> Use:
    """Medians leave out what a snapshot or a fault takes for a moment."""
    third = max(len(samples) // 3, 1)
    return Use(*(median(row[-third:]) - median(row[:third]) for row in zip(*samples, strict=True)))


def grown(samples: Mapping[str, Sequence[Use]]) -> Iterator[str]:
    """Describe each thing of which a process holds ever more."""
    for name, uses in samples.items():
        for what, more, most in zip(Use._fields, growth(uses), MOST_GROWTH, strict=True):
            if more > most:
                yield f'{name} grew by {more:.1f} {what}; at most {most:g} are allowed'


def undone(asked: Sequence[str], ended: Sequence[tuple[str, TaskState]]) -> Iterator[str]:
    """Describe each request that has not led to exactly one task, which is done."""
    states = defaultdict(list)
    for request, state in ended:
        states[request].append(state.name.lower())
    for request in asked:
        if states[request] != ['done']:
            yield f'the task of request {request} is {" and ".join(states[request]) or "lost"}'


class Team:
    """A running `muster up`, and what has been done to it."""

    def __init__(self, up: psutil.Process, told: Mapping[str, str], client: Client) -> None:
        self.problems: list[str] = []
        self.asked: list[str] = []
        self.samples: list[Sample] = []
        self.processes: set[psutil.Process] = set()
        self.segments: set[Path] = set()
        """Of shared memory, which these processes own."""
        self._up, self._told, self._client = up, told, client
        self._open: set[str] = set()
        self._rng = random.Random(0)
        self._faults = itertools.cycle(FAULTS)
        self._faulted_at = time.monotonic()
        self._lasting = by_name((up, *up.children(recursive=True)))

    def work(self, fault_s: float) -> None:
        """Keep the team busy for `SAMPLE_S`, and measure the processes that are never killed."""
        end = time.monotonic() + SAMPLE_S
        while time.monotonic() < end:
            for _ in range(OPEN_TASKS - self._count_open()):
                self._submit()
            time.sleep(0.5)
        if time.monotonic() - self._faulted_at >= fault_s:
            self._inject(next(self._faults))
        # A dashboard that nobody asks does not follow the tasks.
        urllib.request.urlopen(f'{self._told["dashboard"].rstrip("/")}/metrics', timeout=30).read()
        self._note_processes()
        self._take_sample()

    def lead_in_turn(self, fault_s: float) -> None:
        """Pause leaders until each followed voter has led. A first term loads code that stays."""
        voters = {robot for one in self._client.survey().squads.values() for robot in one.voters}
        waiting, elections = FOLLOWED & voters, 0
        while waiting and elections < MOST_ELECTIONS:
            self.work(fault_s)
            leader = self.samples[-1].leader
            if {one.leader for one in self.samples[-2 * SETTLING :]} == {leader}:
                waiting.discard(leader)
            if leader and waiting and leader not in waiting:
                self._inject(f'{leader} process_pause --duration 6')
                elections += 1
        self.problems += (f'{robot} never led for long' for robot in sorted(waiting))

    def finish(self) -> None:
        """Wait for the open tasks, and look for every task in the ledger and the archives."""
        end = time.monotonic() + DRAIN_S
        while self._count_open() and time.monotonic() < end:
            time.sleep(0.5)
        tasks = self._client.tasks(limit=None)
        self.problems += undone(self.asked, [(one.request_id, one.state) for one in tasks])
        self._note_processes()

    def _take_sample(self) -> None:
        leader = ''
        with suppress(NoTeamError, OutcomeUnknownError):
            leader = self._client.status().team.leader
        uses = {x: _use(one) for x, one in self._lasting.items() if x.split()[0] not in KILLED}
        self.samples.append(Sample(leader, uses))
        with Path(self._told['folder'], 'usage.jsonl').open('a') as file:
            print(json.dumps([time.time(), len(self.asked), leader, uses]), file=file)

    def _count_open(self) -> int:
        # Without a leader the answer may not come, and the tasks then count as open.
        with suppress(NoTeamError, OutcomeUnknownError):
            tasks = self._client.tasks(ids=self._open, archived=False) if self._open else []
            self._open -= {one.id for one in tasks if one.state.is_final}
        return len(self._open)

    def _submit(self) -> None:
        """Most tasks are short, so that the buffers fill. A request is repeated under its id."""
        request = f'endurance-{len(self.asked)}'
        kind, stops = 'hold', [CORNERS[len(self.asked) % len(CORNERS)]]
        if len(self.asked) % 17 == 0:
            kind, stops = 'inspect', [self._rng.choice(PLACES)]
        end = time.monotonic() + DRAIN_S
        while True:
            try:
                task = self._client.submit(kind, stops, request_id=request, duration_s=1.0)
                break
            except (NoTeamError, OutcomeUnknownError):
                if time.monotonic() > end:
                    raise
        self._open.add(task.id)
        self.asked.append(request)

    def _inject(self, fault: str) -> None:
        self._faulted_at = time.monotonic()
        variables = {**os.environ, 'ROS_DOMAIN_ID': str(self._told['domain_id'])}
        print(f'After {len(self.asked)} tasks: {fault}', flush=True)
        if subprocess.run(
            [MUSTER, 'inject', *fault.split()], env=variables, check=False
        ).returncode:
            self.problems.append(f'{fault} had no effect')

    def _note_processes(self) -> None:
        for process in (self._up, *self._up.children(recursive=True)):
            self.processes.add(process)
            with suppress(psutil.NoSuchProcess):
                # Of Fast DDS's segments, only the owner holds the lock file.
                locks = (one.path for one in process.open_files() if one.path.endswith('_el'))
                self.segments.update(Path(one.removesuffix('_el')) for one in locks)


def by_name(processes: Iterable[psutil.Process]) -> dict[str, psutil.Process]:
    """A forked child has the command line of its parent, and gets a number."""
    named: dict[str, psutil.Process] = {}
    for process in processes:
        name = _name(process)
        named[f'{name} ({process.pid})' if name in named else name] = process
    return named


def _name(process: psutil.Process) -> str:
    words = process.cmdline()
    if '--robot' in words:
        return words[words.index('--robot') + 1]
    return ' '.join(Path(word).name for word in words[1:4] if not word.startswith('-'))


def _use(process: psutil.Process) -> Use:
    memory = process.memory_info()
    return Use((memory.rss - memory.shared) / 1e6, process.num_fds(), process.num_threads())


def endure(team: Team, given: argparse.Namespace) -> None:
    """Fill the buffers, measure, and let the work run out."""
    began = time.monotonic()

    def fill(share: float) -> None:
        end = began + share * 60 * given.fill_minutes
        while time.monotonic() < end or len(team.asked) < share * given.fill_tasks:
            team.work(given.fault_seconds)

    fill(0.7)
    team.lead_in_turn(given.fault_seconds)
    fill(1.0)
    print(f'Measuring from {time.monotonic() - began:.0f} s and {len(team.asked)} tasks on')
    first, end = len(team.samples), time.monotonic() + 60 * given.minutes
    while time.monotonic() < end:
        team.work(given.fault_seconds)
    series = by_role(team.samples, first)
    for name, uses in series.items():
        last, more = uses[-1].megabytes, growth(uses).megabytes
        print(f'{name:40}{last:7.1f} MB {more:+6.1f} MB in {len(uses)} samples')
    team.problems += grown(series)
    team.finish()


def left_behind(team: Team, temporary: Path) -> Iterator[str]:
    """Describe what still exists after the team has been stopped."""
    for process in psutil.wait_procs(team.processes, timeout=5)[1]:
        with suppress(psutil.NoSuchProcess):
            if process.status() != psutil.STATUS_ZOMBIE:
                yield f'the process {_name(process)} was left behind'
                process.kill()
    # All teams of a user share a lock, and the DDS profiles, which are named by their content.
    shared = {*temporary.glob('muster-*/lock'), *temporary.glob('muster-*/dds-*.xml')}
    files = (one for one in temporary.rglob('*') if not one.is_dir() and one not in shared)
    for file in (*filter(Path.exists, team.segments), *files):
        yield f'{file} was left behind'


def main() -> int:
    options = argparse.ArgumentParser(description=__doc__)
    add = options.add_argument
    add('--fill-minutes', type=float, default=FILL_MINUTES, help='least time before measuring')
    add('--fill-tasks', type=int, default=FILL_TASKS, help='fewest tasks before measuring')
    add('--minutes', type=float, default=30, help='time for which growth is measured')
    add('--fault-seconds', type=float, default=180, help='time between faults')
    add('--runs', default='runs', help="folder for the team's records and logs")
    given = options.parse_args()
    command = [str(MUSTER), 'up', '--glide', '--dashboard', '--json', '--runs', given.runs]
    with tempfile.TemporaryDirectory() as temporary:
        variables = {**os.environ, 'TMPDIR': temporary}
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True, env=variables) as up:
            try:
                assert up.stdout is not None
                told = json.loads(up.stdout.readline() or sys.exit('The team did not start.'))
                with Client(domain_id=told['domain_id']) as client:
                    team = Team(psutil.Process(up.pid), told, client)
                    endure(team, given)
            finally:
                up.send_signal(signal.SIGINT)
                try:
                    up.wait(STOP_S)
                finally:
                    up.kill()
        problems = [*team.problems, *left_behind(team, Path(temporary))]
    verdict = 'FAILED' if problems else 'PASSED'
    print(
        f'{verdict}: {len(team.asked)} tasks, recorded in {told["folder"]}', *problems, sep='\n  '
    )
    return 1 if problems else 0


if __name__ == '__main__':
    sys.exit(main())
