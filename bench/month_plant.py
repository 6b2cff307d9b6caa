# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Plays the robots, machines and operators of a month, and knows where each tote truly is."""

from __future__ import annotations

import json
import sqlite3
from collections import deque
from contextlib import closing

from month_member import CONVEYORS, OUTFEEDS, ROBOT, STATIONS, Member

from muster.core import types
from muster.core.ledger import commands
from muster.core.model_versions import ModelFile
from muster.core.stations import ALIVE, LINK
from muster.core.types import Cargo, Outcome, Progress, Step, Stop, TaskSpec, TaskState
from muster.runtime.storage.archive import FILE_NAME

AHEAD = 3
"""Rounds for which an order waits for its tote. A round moves one tote from each conveyor."""
STORED = 50
"""The first so many totes of one conveyor stay in the store for the whole month."""


def carry(tote: str, source: str, goal: str) -> TaskSpec:
    """Return an order as the leader records it."""
    stop = Stop(OUTFEEDS[0], group=goal) if goal == 'outfeed' else Stop(goal)
    parameters = json.dumps({'parcel': tote})
    return TaskSpec(kind='carry_parcel', stops=(Stop(source), stop), parameters=parameters)


class Plant:
    def __init__(self, member: Member, rounds: int) -> None:
        self._member, self._rounds = member, iter(range(rounds))
        self._truth: dict[str, tuple[str, str]] = {}
        self._orders: dict[str, str] = {}
        """The task of each tote."""
        self._coming: deque[list[str]] = deque()
        self._wrong: set[str] = set()
        self._yard = 'yard'
        self.commands = self.commands_failed = 0
        self.report_all()
        for _ in range(AHEAD):
            self._order()

    def report_all(self, valid_s: float = 0.0) -> None:
        """Between rounds, only the store has totes."""
        stored = tuple(k for k, x in self._truth.items() if x == ('station', 'store'))
        self._report(dict.fromkeys(STATIONS, ()) | {'store': stored}, valid_s)

    def play_round(self, seconds: float) -> None:
        self._order()
        for tote, source in zip(self._coming.popleft(), CONVEYORS, strict=True):
            self._move(tote, source)
        self._member.wait(seconds)

    def _move(self, tote: str, source: str) -> None:
        member = self._member
        self._report({source: (tote,)})
        self._compare({tote: ('station', source)})
        task = self._award(self._orders[tote])
        begin = commands.BeginTask(task.id, task.attempt, ROBOT, member.now)
        member.commit(begin, self._note(task, tote, 'picked', 0))
        self._compare({tote: ('robot', ROBOT)})
        member.commit(self._note(task, tote, 'delivered', 1), self._end(task))
        goal = task.spec.stops[1].place
        self._compare({tote: ('station', goal) if goal in STATIONS else ('place', self._yard)})
        if goal in OUTFEEDS:
            self._report({goal: ()})
            self._compare({tote: ('gone', goal)})

    def run_press(self, meanwhile=lambda: None) -> None:
        member = self._member
        step = Step(kind='command', station='press', command='cycle', timeout_s=600.0)
        spec = TaskSpec(kind='mission', steps=(step,))
        task_id = member.commit(commands.SubmitTask(member.new_id(), spec, member.now))[0].task_id
        self._reach_first_step(task_id)
        member.commit(commands.SetFloor({}, {'press': ()}))  # as the traffic controller would
        number = member.ledger.stations['press'].command.number
        answers = member.commit(member.request(types.ReportCommand, 'press', number, 'sent'))
        meanwhile()
        member.wait(0.0)
        is_running = member.ledger.stations['press'].command.state == 'sent'
        answers += member.commit(member.request(types.ReportCommand, 'press', number, 'done'))
        if task_id in member.ledger.waiting_ids():  # Its robot has restarted.
            self._reach_first_step(task_id)
        member.commit(self._end(member.ledger.tasks[task_id]))
        is_done = is_running and member.ledger.tasks[task_id].state is TaskState.DONE
        self.commands += 1
        self.commands_failed += not (is_done and all(one.accepted for one in answers))

    def restart(self) -> None:
        self._member.close()
        self._member.open()

    def rename(self) -> None:
        member, file = self._member, ModelFile('world.yaml', 1, 'a' * 64, 'b' * 64)
        old, self._yard = self._yard, 'court'
        change = commands.SetSite(member.new_id(), file, member.now, 1, file, {old: self._yard})
        assert member.commit(change)[0].accepted
        # The archive keeps the names of its time.
        present = (x for x in member.ledger.loads.rows if self._truth[x] == ('place', old))
        self._compare(dict.fromkeys(present, ('place', self._yard)))

    def correct_clock(self) -> None:
        member = self._member
        before, member.now = member.now, member.now + 3600
        assert member.commit(commands.SetTime(member.new_id(), member.now, before))[0].accepted

    def restore(self) -> None:
        member = self._member
        member.restore(member.back_up())
        self.report_all()
        for task in member.ledger.open_tasks():
            assert task.may_have_been_done
            member.commit(commands.InterruptTask(member.new_id(), task.id, False, member.now))

    def verdict(self) -> dict[str, int]:
        """Look for every order in the archive, and for every tote in the table or the archive."""
        member = self._member
        member.write()
        with closing(sqlite3.connect(member.data / FILE_NAME)) as db:
            done = {one for (one,) in db.execute("SELECT id FROM tasks WHERE state = 'DONE'")}
            events = db.execute("SELECT record FROM events WHERE record LIKE '%loads_archived%'")
            loads = (one for (text,) in events for one in json.loads(text)['data']['loads'])
            told = {one['name']: (one['location'], one['holder']) for one in loads}
        told = {tote: where for tote, where in told.items() if where[0] != 'station'}
        told |= {k: (x.location, x.holder) for k, x in member.ledger.loads.rows.items()}
        self._wrong |= {tote for tote, _ in told.items() ^ self._truth.items()}
        return {
            'loads_wrong': len(self._wrong),
            'orders_lost': len(self._orders) - len(done.intersection(self._orders.values())),
            'commands_failed': self.commands_failed,
            'orders': len(self._orders),
            'commands': self.commands,
        }

    def _order(self) -> None:
        if (number := next(self._rounds, None)) is None:
            return
        member, totes = self._member, [f'tote_{number}_{n}' for n in range(len(CONVEYORS))]
        goals = 'store' if number < STORED else 'outfeed', 'outfeed', 'outfeed', self._yard
        specs = map(carry, totes, CONVEYORS, goals)
        answers = member.commit(
            *(commands.SubmitTask(member.new_id(), x, member.now) for x in specs)
        )
        self._orders |= {tote: one.task_id for tote, one in zip(totes, answers, strict=True)}
        self._coming.append(totes)

    def _award(self, task_id: str):
        member = self._member
        award = commands.Award(task_id, member.ledger.tasks[task_id].attempt + 1, ROBOT, 0.0, '')
        member.commit(commands.AwardTasks((award,), member.now))
        return member.ledger.tasks[task_id]

    def _reach_first_step(self, task_id: str) -> None:
        attempt = self._award(task_id).attempt
        progress = Progress(step=0, attempt=attempt, robot=ROBOT)
        self._member.commit(commands.NoteStep(task_id, attempt, ROBOT, progress, self._member.now))

    def _end(self, task) -> commands.EndTask:
        return commands.EndTask(
            task.id, task.attempt, ROBOT, Outcome.SUCCEEDED, at=self._member.now
        )

    def _note(self, task, tote: str, event: str, stop: int) -> commands.NoteCargo:
        now, stops = self._member.now, task.spec.stops
        facts = {'event': event, 'number': stop + 1, 'place': stops[stop].place, 'time': now}
        cargo = Cargo(tote, ROBOT, task.attempt, stops[0], **facts)
        return commands.NoteCargo(task.id, ROBOT, cargo, now)

    def _report(self, stock: dict[str, tuple[str, ...]], valid_s: float = 0.0) -> None:
        member, facts = self._member, {'values': {LINK: ROBOT, ALIVE: True}, 'valid_s': valid_s}
        reports = (
            member.request(types.ReportStation, name, 'ready', loads=loads, **facts)
            for name, loads in stock.items()
        )
        assert all(one.accepted for one in member.commit(*reports))

    def _compare(self, truth: dict[str, tuple[str, str]]) -> None:
        self._truth |= truth
        for tote, where in truth.items():
            row = self._member.ledger.loads.rows.get(tote)
            if row is None or (row.location, row.holder) != where:
                self._wrong.add(tote)
