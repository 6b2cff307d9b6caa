# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks that what a client shows as current is true (invariant I25).

A client sits beside each robot, and hears what that robot's radio could. So there is one on either
side of every partition. Its claims are compared with the bodies and with the committed ledger.
"""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

from muster.client.team_state import ONSETS, TeamState
from muster.core.types import RobotId
from muster.dashboard.banners import banners_of
from muster.invariants.record import Record
from muster.scenarios.virtual.observer import VirtualObserver, pass_on
from muster.simulation.referees.judge import Judge
from muster.simulation.simulated_run import SimulatedRun

LOOK_S = 1.0
DELAY_S = 8.0
"""[s] for which a false claim may stand: a report is current for 4 s, and a leader may need as
long to notice that it has lost its majority."""
MOST_CLIENTS = 4


class ShownStateChecker(Judge):
    """Watches one run by itself."""

    def __init__(self, run: SimulatedRun, observer: VirtualObserver) -> None:
        self.found: list[str] = []
        """The false claims that have outlasted `DELAY_S`."""
        self._run, self._observer = run, observer
        names = sorted(run.robots)
        beside = dict.fromkeys(names[: MOST_CLIENTS // 2] + names[-MOST_CLIENTS // 2 :])
        self.clients = {name: TeamState(observer.clock, names) for name in beside}
        self._false_since: dict[tuple[RobotId, str], float] = {}
        run.checks.attach(self, 'I25')
        observer.hear_records(self._hear)
        run.agenda.after(LOOK_S, self._look)

    def _reaches(self, sender: RobotId, client: RobotId) -> bool:
        return not self._run.shared.network.cut_by(sender, client)

    def _hear(self, record: Record) -> None:
        for name, client in self.clients.items() if record.kind in ONSETS else ():
            if self._reaches(record.robot, name):
                client.hear_event(record)

    def _look(self) -> None:
        run, published = self._run, self._observer.published()
        run.agenda.after(LOOK_S, self._look)
        now, before, self._false_since = run.agenda.now, self._false_since, {}
        for name, client in self.clients.items():
            heard = filter(partial(self._reaches, client=name), published)
            pass_on(map(published.__getitem__, heard), client)
            for claim in self._false_claims(client):
                since = self._false_since[name, claim] = before.get((name, claim), now)
                if now - since > DELAY_S:
                    self.found.append(text := f'a client beside {name} shows that {claim}')
                    run.checks.report('I25', name, f'{text}, which is not true')

    def _false_claims(self, client: TeamState) -> Iterator[str]:
        run, ledger = self._run, self._run.ledger
        banners = {one.kind: one for one in banners_of(client)}
        if stop := banners.get('stop'):
            confirmed = set(stop.robots).difference(stop.unconfirmed).intersection(run.robots)
            yield from (f'{x} is stopped' for x in confirmed if not run.robots[x].body.is_stopped)
        for name, view in client.current_robots.items():
            if view.is_fit and run.robots[name].body.is_stopped:
                yield f'{name} is not stopped'
            if not run.robots[name].is_up:
                yield f'{name} is running'
        evacuation, is_true = banners.get('evacuation'), ledger.duty.is_evacuating
        if evacuation and evacuation.as_of is None and not is_true:
            yield 'the site is evacuated'
        if banners.keys() & {'majority', 'silence'} or client.controls.is_shut_down:
            return  # It says that the ledger is not known.
        if client.team is None:
            yield from ['all is well'] * bool(client.robots)
            return
        claims = {
            'no evacuation': (bool(evacuation) or not is_true, True),
            'the pause': (client.team.pause, ledger.duty.team_pause),
            'the paused robots': (client.controls.paused, ledger.duty.paused),
            'the closed lanes': ({*client.controls.closed_lanes}, ledger.closed_lanes),
        }
        yield from (f'{k} is {shown}' for k, (shown, true) in claims.items() if shown != true)
        for task in client.tasks:
            if task.id in ledger.tasks and task.state is not ledger.tasks[task.id].state:
                yield f'{task.id} is {task.state.name}'
