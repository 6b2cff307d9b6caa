# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Vehicles among humanoids, while their speakers and their broker are killed.

Needs the program mosquitto, node, and VDA5050_LIB, the folder of npm's vda-5050-lib.
"""

from __future__ import annotations

import json
import math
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
from parts.vda5050.mixed_team import COLUMNS, LIBRARY, LOAD, PATIENCE_S, ROBOTS, ROWS, MixedTeam
from peers.mosquitto import PROGRAM, Mosquitto

from muster.core.types import TaskState

OPEN_ORDERS = 6
BROKER_DOWN_S = 3.0
POLL_S = 0.2
REST_S = 15.0
"""[s] between the walks of a humanoid to one of the vehicles' stations and back."""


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
        self.interrupted: list[tuple[str, float]] = []
        """Each vehicle that was driving when its speaker was killed, with that Unix time."""
        self.kills: Counter[str] = Counter()
        self.walks: list[str] = []
        self._team, self._broker, self._effort = team, broker, effort
        self._rng = random.Random(seed)
        self._faults = ['speaker'] * effort.speaker_kills + ['broker'] * effort.broker_kills
        self._rng.shuffle(self._faults)
        now = time.monotonic()
        self._walking = {name: ('', now + n * REST_S / 2) for n, name in enumerate(ROBOTS)}
        """Each humanoid's last task, and when its next is due."""

    def run(self) -> None:
        """Return when all orders have ended, or none has for a long time."""
        spacing = (self._effort.orders - OPEN_ORDERS) / (len(self._faults) + 1)
        count, count_at = 0, time.monotonic()
        while self._done < self.wanted and time.monotonic() - count_at < 2 * PATIENCE_S:
            self._team.until(self._keep_busy, 'a team that takes orders')
            if self._done > count:
                count, count_at = self._done, time.monotonic()
            is_due = self._faults and self._done >= spacing * (self.kills.total() + 1)
            if is_due and self._team.until(self._is_whole, 'a team that is whole again'):
                self._kill_speaker() if self._faults[-1] == 'speaker' else self._kill_broker()
                fault = self._faults.pop()
                self.kills[fault] += 1
                print(f'{self._done} orders ended, killed the {fault}', file=sys.stderr)
            time.sleep(POLL_S)

    @property
    def wanted(self) -> int:
        """The number of orders. It is higher than planned if the kills have outlasted them."""
        return max(self._effort.orders, len(self.orders))

    @property
    def _done(self) -> int:
        return sum(one in self.ended for one in self.orders)

    def _is_whole(self) -> bool:
        return self._keep_busy() and self._team.is_whole()

    def _keep_busy(self) -> bool:
        client = self._team.client
        if unknown := [one for one in (*self.orders, *self.walks) if one not in self.ended]:
            found = client.tasks(ids=unknown, archived=False)
            self.ended |= {one.id: one.state for one in found if one.state.is_final}
        stations = [f'p{x}{y}' for x in range(COLUMNS) for y in range(ROWS)]
        most = math.inf if self._faults else self._effort.orders  # a kill needs an order
        while len(self.orders) < min(most, self._done + OPEN_ORDERS):
            parameters = LOAD | {'label': len(self.orders)}
            task = client.submit(
                'carry_parcel',
                self._rng.sample(stations, 2),
                parameters=parameters,
                request_id=f'order-{len(self.orders)}',
            )
            self.orders.append(task.id)
        for robot, home in ROBOTS.items():
            task_id, due = self._walking[robot]
            if task_id and task_id not in self.ended:
                self._walking[robot] = task_id, time.monotonic() + REST_S
            elif time.monotonic() >= due:
                station = f'p{home[-1]}{0 if "south" in home else ROWS - 1}'
                task = client.submit('go_to', [station, home], robot=robot, retries=100)
                self.walks.append(task.id)
                self._walking[robot] = task.id, due
        return True

    def _in_mid_order(self) -> list[str]:
        return [name for name in self._team.vehicles if self._team.pose(name)['is_driving']]

    def _kill_speaker(self) -> None:
        team = self._team
        speaker, dead_at, driving = team.kill_speaker(
            lambda: self._keep_busy() and self._in_mid_order()
        )
        self.interrupted += [(vehicle, dead_at) for vehicle in driving]
        team.until(team.speaker, 'another speaker')
        team.start(speaker)

    def _kill_broker(self) -> None:
        team = self._team
        team.until(lambda: self._keep_busy() and self._in_mid_order(), 'a vehicle in mid-order')
        before, killed_at = len(team.notes('disconnected')), time.monotonic()
        self._broker.kill()
        team.until(
            lambda: len(team.notes('disconnected')) >= before + len(team.vehicles),
            'vehicles that have lost the broker',
        )
        team.until(lambda: not team.speaker(), 'a team that has lost the broker')
        time.sleep(max(killed_at + BROKER_DOWN_S - time.monotonic(), 0.0))
        self._broker.start()


def figures_of(team: MixedTeam, shift: Shift) -> dict[str, float]:
    """An order is lost unless its task is done, and its pick and its drop have finished."""
    finished = {(one['type'], one.get('label')) for one in team.notes('finished')}
    delivered = sum(
        shift.ended.get(task_id) is TaskState.DONE and {('pick', n), ('drop', n)} <= finished
        for n, task_id in enumerate(shift.orders)
    )
    begun = Counter((one['type'], one['label']) for one in team.notes('action') if 'label' in one)
    contacts, least_gap_m = team.contacts()
    figures = {
        'orders': shift.wanted,
        'orders_lost': shift.wanted - delivered,
        'actions_repeated': begun.total() - len(begun),
        'contacts': contacts,
        'least_gap_m': least_gap_m,
        'orders_refused': len(team.notes('refusal')),
        'speaker_kills': shift.kills['speaker'],
        'broker_kills': shift.kills['broker'],
        'walks_done': sum(shift.ended.get(one) is TaskState.DONE for one in shift.walks),
    }
    if takeovers_s := [next_release(team, name, at) - at for name, at in shift.interrupted]:
        figures['takeover_s'] = statistics.median(takeovers_s)
        figures['takeover_s_max'] = max(takeovers_s)
    return figures


def next_release(team: MixedTeam, vehicle: str, dead_at: float) -> float:
    """When a vehicle first accepted floor that was sent after a moment; now, if it never has."""
    orders = team.notes('order', vehicle=vehicle)
    return next((x['at'] for x in orders if x['released'] and x['sent_at'] > dead_at), time.time())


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
        report.figures = figures_of(team, shift) | {'run_s': time.monotonic() - began}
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
