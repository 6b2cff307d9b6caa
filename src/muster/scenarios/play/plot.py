# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells a demo in sentences: who got what, what broke, and who took over."""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Mapping
from types import TracebackType

from rich.console import Console, Group
from rich.live import Live
from rich.text import Text

from muster.core.types import RobotId, TaskId
from muster.dashboard.tables import what
from muster.dashboard.views import Board, View, progress_of
from muster.invariants.record import FAULT_INJECTED, RUN_READY, Record
from muster.runtime.faults.failures import KINDS, MEND

MOST_AWARDS = 14
"""Awards and trades that are told, so that faults and takeovers stay on the screen."""
LIST_S = 2.0
"""[s] for which an award waits for the list of tasks, which says what its task is."""
_FAILURES = {kind.name: kind.what for kind in KINDS}


class Plot:
    """Picks the turning points out of a run's records."""

    def __init__(self) -> None:
        self._leader: RobotId = ''
        self._is_ready = False
        self._awards = 0
        self._holders: dict[TaskId, Record] = {}
        self._releases: dict[TaskId, Record] = {}
        self._lost: set[RobotId] = set()
        self._tellers: Mapping[str, Callable[[Record], str]] = {
            RUN_READY: self._ready,
            FAULT_INJECTED: self._fault,
            'leader_elected': self._election,
            'task_released': self._release,
            'task_given_back': self._release,
            'task_failed': lambda one: f'{one.task_id} has failed: {one.detail}',
            'robot_lost': self._loss,
            'robot_joined': self._return,
        }

    def tell(self, record: Record, work: str = '') -> str:
        """A sentence, or nothing. `work` describes the record's task."""
        if record.kind == 'task_awarded':
            return self._award(record, f'{record.task_id}: {work}' if work else record.task_id)
        teller = self._tellers.get(record.kind)
        return teller(record) if teller else ''

    def _ready(self, record: Record) -> str:
        self._is_ready, self._leader = True, record.subject
        return f'The team is ready, and {record.subject} leads it'

    def _election(self, record: Record) -> str:
        if not self._is_ready or record.subject == self._leader:
            return ''
        self._leader = record.subject
        return f'{record.subject} is elected as the new leader'

    def _fault(self, record: Record) -> str:
        failure = str(record.data.get('failure'))
        if failure == MEND:
            return f'The faults of {record.subject} end'
        words = _FAILURES.get(failure, failure.replace('_', ' '))
        role = ', the leader' if record.data.get('was_leader') else ''
        effect = '' if record.data.get('has_bitten') else ' (without effect)'
        return f'FAULT at {record.subject}{role}: {words[0].lower()}{words[1:]}{effect}'

    def _release(self, record: Record) -> str:
        self._releases[record.task_id] = record
        return ''

    def _award(self, record: Record, task: str) -> str:
        before, release = (
            self._holders.get(record.task_id),
            self._releases.pop(record.task_id, None),
        )
        self._holders[record.task_id] = record
        if release is not None and release.subject == record.subject:
            return f'{record.subject} gets another try at {task}'
        if release is not None:
            return f"{record.subject} TAKES OVER {release.subject or 'the team'}'s {task}"
        self._awards += 1
        if self._awards > MOST_AWARDS:
            return 'Further awards are left out' * (self._awards == MOST_AWARDS + 1)
        if before and before.attempt < record.attempt and before.subject != record.subject:
            return f'{record.subject} gets {record.task_id} in place of {before.subject}'
        return f'{record.subject} gets {task}'

    def _loss(self, record: Record) -> str:
        self._lost.add(record.subject)
        return f'The team counts {record.subject} as lost: {record.detail}'

    def _return(self, record: Record) -> str:
        if record.subject not in self._lost:
            return ''
        self._lost.remove(record.subject)
        return f'{record.subject} is back in the team'


class PlotView:
    """Prints the plot as it unfolds; on a terminal, above a bar of progress."""

    def __init__(self, board: Board, console: Console) -> None:
        self._board, self._console = board, console
        self._plot = Plot()
        self._untold: deque[Record] = deque()
        self._live = Live(console=console, transient=True)

    def __enter__(self) -> View:
        self._console.print(Text(self._board.title, style='bold'))
        if self._console.is_terminal:
            self._live.start()
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self._print(may_wait=False)
        self._live.stop()

    def hear(self, record: Record) -> None:
        if self._board.retelling.is_first(record):
            self._untold.append(record)

    def refresh(self) -> None:
        self._print(may_wait=True)
        self._live.update(Group(progress_of(self._board), Text(self._board.footer, style='dim')))

    def _print(self, may_wait: bool) -> None:
        board = self._board
        while self._untold:
            record, work = self._untold[0], ''
            if record.kind == 'task_awarded':
                tasks = (one for one in board.observer.tasks if one.id == record.task_id)
                work = next((what(one.spec) for one in tasks), '')
                if not work and may_wait and board.now < record.at + LIST_S:
                    return
            self._untold.popleft()
            if sentence := self._plot.tell(record, work):
                at = f'{max(record.at - board.started_at, 0.0):4.0f} s  '
                style = 'yellow' if record.kind == FAULT_INJECTED else ''
                self._console.print(Text.assemble((at, 'dim'), (sentence, style)), soft_wrap=True)
