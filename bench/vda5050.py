# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Vehicles among humanoids, while their speakers and their broker are killed.

Needs the program mosquitto, node, and VDA5050_LIB, the folder of npm's vda-5050-lib.
"""

from __future__ import annotations

import json
import random
import shutil
import statistics
import sys
import tempfile
import time
from collections import Counter
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path

from award_team import TeamError
from harness import Peer, Report, exit_status, parser, publish
from mixed_team import COLUMNS, LIBRARY, LOAD, PATIENCE_S, ROBOTS, ROWS, MixedTeam
from peers.mosquitto import PROGRAM, Mosquitto

from muster.core.types import TaskState

OPEN_ORDERS = 6
BROKER_DOWN_S = 3.0
POLL_S = 0.2


@dataclass(frozen=True)
class Effort:
    """How much a run does."""

    orders: int
    speaker_kills: int
    broker_kills: int


FULL, QUICK = Effort(200, 20, 3), Effort(12, 1, 1)


class Shift:
    """Keeps orders open and humanoids walking, and spreads the kills over the orders."""

    def __init__(self, team: MixedTeam, broker: Mosquitto, effort: Effort, seed: int) -> None:
        self.orders: list[str] = []
        """Task ids. An order's index is the label of its actions."""
        self.ended: dict[str, TaskState] = {}
        self.takeovers_s: list[float] = []
        self.kills: Counter[str] = Counter()
        self.walks: list[str] = []
        self._team, self._broker, self._effort = team, broker, effort
        self._rng = random.Random(seed)
        self._faults = ['speaker'] * effort.speaker_kills + ['broker'] * effort.broker_kills
        self._rng.shuffle(self._faults)
        self._walking: dict[str, tuple[str, bool]] = {}
        """Each humanoid's task, and whether that leads north."""

    def run(self) -> None:
        """Return when all orders have ended, or none has for a long time."""
        spacing = (self._effort.orders - OPEN_ORDERS) / (len(self._faults) + 1)
        count, count_at = 0, time.monotonic()
        while self._done < self._effort.orders and time.monotonic() - count_at < 2 * PATIENCE_S:
            self._keep_busy()
            if self._done > count:
                count, count_at = self._done, time.monotonic()
            is_due = self._faults and self._done >= spacing * (self.kills.total() + 1)
            if self._team.is_whole() and is_due:
                fault = self._faults.pop()
                self._kill_speaker() if fault == 'speaker' else self._kill_broker()
                self.kills[fault] += 1
                print(f'{self._done} orders ended, killed the {fault}', file=sys.stderr)
            time.sleep(POLL_S)

    @property
    def _done(self) -> int:
        return sum(one in self.ended for one in self.orders)

    def _keep_busy(self) -> None:
        client = self._team.client
        if unknown := [one for one in (*self.orders, *self.walks) if one not in self.ended]:
            found = client.tasks(ids=unknown, archived=False)
            self.ended |= {one.id: one.state for one in found if one.state.is_final}
        stations = [f'p{x}{y}' for x in range(COLUMNS) for y in range(ROWS)]
        while len(self.orders) < min(self._effort.orders, self._done + OPEN_ORDERS):
            parameters = LOAD | {'label': len(self.orders)}
            task = client.submit('carry_parcel', self._rng.sample(stations, 2), parameters=parameters)
            self.orders.append(task.id)
        for robot, south in ROBOTS.items():
            task_id, is_north = self._walking.get(robot, ('', False))
            if not task_id or task_id in self.ended:
                goal = south if is_north else south.replace('south', 'north')
                self.walks.append(client.submit('go_to', [goal], robot=robot, retries=100).id)
                self._walking[robot] = self.walks[-1], not is_north

    def _in_mid_order(self) -> list[str]:
        """The vehicles that drive, and need another release to reach their goal."""
        poses = {name: self._team.pose(name) for name in self._team.vehicles}
        return [name for name, one in poses.items() if one['is_driving'] and one['horizon']]

    def _kill_speaker(self) -> None:
        team, waiting = self._team, []

        def is_due() -> list[str]:
            waiting[:] = self._in_mid_order()
            if not waiting:
                self._keep_busy()
            return waiting

        speaker, dead_at = team.kill_speaker(is_due)
        team.start(speaker)

        def next_release() -> float | None:
            releases = team.notes('order', vehicle=waiting[0])
            return next((x['at'] for x in releases if x['released'] and x['sent_at'] > dead_at), None)

        self.takeovers_s.append(team.until(next_release, f'a release for {waiting[0]}') - dead_at)

    def _kill_broker(self) -> None:
        team = self._team
        team.until(lambda: self._in_mid_order() or self._keep_busy(), 'a vehicle in mid-order')
        before, killed_at = len(team.notes('connection', state='offline')), time.monotonic()
        self._broker.kill()
        team.until(
            lambda: len(team.notes('connection', state='offline')) >= before + len(team.vehicles),
            'vehicles that have lost the broker',
        )
        team.until(lambda: not team.speaker(), 'a team that has lost the broker')
        time.sleep(max(killed_at + BROKER_DOWN_S - time.monotonic(), 0.0))
        self._broker.start()


def figures_of(team: MixedTeam, shift: Shift, effort: Effort) -> dict[str, float]:
    """An order is lost unless its task is done and a vehicle has finished its pick and its drop."""
    finished = {(one['type'], one.get('label')) for one in team.notes('finished')}
    delivered = sum(
        shift.ended.get(task_id) is TaskState.DONE and {('pick', n), ('drop', n)} <= finished
        for n, task_id in enumerate(shift.orders)
    )
    begun = Counter((one['type'], one['label']) for one in team.notes('action') if 'label' in one)
    contacts, least_gap_m = team.contacts()
    figures = {
        'orders': effort.orders,
        'orders_lost': effort.orders - delivered,
        'actions_repeated': begun.total() - len(begun),
        'contacts': contacts,
        'least_gap_m': least_gap_m,
        'orders_refused': len(team.notes('refusal')),
        'speaker_kills': shift.kills['speaker'],
        'broker_kills': shift.kills['broker'],
        'walks_done': sum(shift.ended.get(one) is TaskState.DONE for one in shift.walks),
    }
    if shift.takeovers_s:
        figures['takeover_s'] = statistics.median(shift.takeovers_s)
        figures['takeover_s_max'] = max(shift.takeovers_s)
    return figures


def main() -> int:
    options = parser(__doc__)
    options.add_argument('--domain', type=int, default=92, help='ROS domain to use, by default 92')
    options.add_argument('--folder', type=Path, help='keep the logs in a new folder in this one')
    options.add_argument('--seed', type=int, default=1, help='of the orders and of the kills')
    chosen = options.parse_args()
    report = Report('vda5050', 'Three vehicles and three humanoids', ('figure', 'value', 'aim'))
    if not (PROGRAM and shutil.which('node') and Path(LIBRARY, 'package.json').is_file()):
        report.notes.append(f'Not measured. {__doc__.splitlines()[-1]}')
        publish(report, chosen.json)
        return 0
    version = json.loads(Path(LIBRARY, 'package.json').read_text(encoding='utf-8'))['version']
    report.peer = Peer('vda-5050-lib: virtual vehicles', version)
    effort, failures = QUICK if chosen.quick else FULL, []
    with ExitStack() as stack:
        if chosen.folder is not None:
            chosen.folder.mkdir(parents=True, exist_ok=True)
            folder = Path(tempfile.mkdtemp(dir=chosen.folder))
        else:
            folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        broker = stack.enter_context(Mosquitto(folder))
        team = stack.enter_context(MixedTeam(folder, chosen.domain, broker))
        shift, began = Shift(team, broker, effort, chosen.seed), time.monotonic()
        try:
            shift.run()
        except TeamError as error:
            failures.append(str(error))
        report.figures = figures_of(team, shift, effort) | {'run_s': time.monotonic() - began}
        report.more['takeovers_s'] = [round(one, 2) for one in shift.takeovers_s]
        report.notes += sorted({f'Refused: {one["words"]}' for one in team.notes('refusal')})
    if shift.kills != Counter(speaker=effort.speaker_kills, broker=effort.broker_kills):
        failures.append(f'only these kills were made: {dict(shift.kills)}')
    aims = dict.fromkeys(('orders_lost', 'actions_repeated', 'contacts'), '0')
    for name, value in report.figures.items():
        report.row(name, f'{value:.4g}', (aims | {'takeover_s': 'at most 5'}).get(name, ''))
    publish(report, chosen.json)
    return exit_status(failures)


if __name__ == '__main__':
    sys.exit(main())
