# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What runs before the operator's eyes: a live picture on a terminal, lines where the output goes
elsewhere."""

from __future__ import annotations

import sys
import time
from collections import deque
from collections.abc import Sequence
from dataclasses import dataclass, field
from types import TracebackType
from typing import Protocol

from rich.console import Console, Group, RenderableType
from rich.live import Live
from rich.progress_bar import ProgressBar
from rich.rule import Rule
from rich.table import Table
from rich.text import Text

from muster.client.team_state import TeamState
from muster.core.ledger.task import Task
from muster.core.types import Severity
from muster.dashboard.banners import banners_of
from muster.dashboard.console import PlainConsole
from muster.dashboard.recorder import ROBOT_POSE
from muster.dashboard.tables import event_line, robots_table, tasks_table, team_line
from muster.invariants.record import (
    CAMERA_JUDGED,
    CAMERA_RESULT,
    COMMANDS_MEASURED,
    DELIVERIES_JUDGED,
    ENCOUNTERS_JUDGED,
    LEDGER_TASK,
    OFFLINE_MOTION_JUDGED,
    REQUEST_ANSWERED,
    REQUEST_SENT,
    SEPARATION_MEASURED,
    Record,
)
from muster.invariants.retelling import Retelling

QUIET_KINDS = {
    ROBOT_POSE,
    CAMERA_RESULT,
    CAMERA_JUDGED,
    SEPARATION_MEASURED,
    OFFLINE_MOTION_JUDGED,
    DELIVERIES_JUDGED,
    ENCOUNTERS_JUDGED,
    COMMANDS_MEASURED,
    LEDGER_TASK,
    REQUEST_SENT,
    REQUEST_ANSWERED,
    'auction_closed',
}
"""Records that say nothing new to somebody who watches."""

REFRESH_S = 0.25
SHOWN_TASKS = 16
FEWEST_EVENTS, MOST_EVENTS = 3, 12
FRAME_LINES = 13
"""Title, team, progress, headings, rules, spaces and footer."""


@dataclass
class Board:
    """All that a view shows."""

    title: str
    observer: TeamState
    started_at: float = 0.0
    """[s] node clock from which times are counted."""
    now: float = 0.0
    """[s] node clock."""
    expected_tasks: int = 0
    """How many tasks will have been asked for in the end; 0 when nobody knows."""
    footer: str = ''
    retelling: Retelling = field(default_factory=Retelling)
    events: deque[Record] = field(default_factory=lambda: deque(maxlen=50))


class View(Protocol):
    """A context manager that shows a board."""

    def __enter__(self) -> View: ...

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None: ...

    def hear(self, record: Record) -> None:
        """Something happened."""

    def refresh(self) -> None:
        """Show the board as it is now; cheap enough to be called at every turn of a loop."""


def is_worth_telling(record: Record) -> bool:
    return record.kind not in QUIET_KINDS and record.severity > Severity.DEBUG


class LiveView:
    """The board, redrawn in place; or on the whole screen, which is as before afterwards."""

    def __init__(self, board: Board, console: Console, *, is_full_screen: bool = False) -> None:
        self._is_full_screen = is_full_screen
        self._board = board
        self._console = console
        self._live = Live(
            console=console, auto_refresh=False, screen=is_full_screen, vertical_overflow='crop'
        )
        self._next_at = 0.0

    def __enter__(self) -> View:
        self._live.__enter__()
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self._live.update(self._picture(), refresh=True)
        self._live.__exit__(kind, error, trace)

    def hear(self, record: Record) -> None:
        if is_worth_telling(record) and self._board.retelling.is_first(record):
            self._board.events.append(record)

    def refresh(self) -> None:
        if time.monotonic() >= self._next_at:
            self._next_at = time.monotonic() + REFRESH_S
            self._live.update(self._picture(), refresh=True)

    def _picture(self) -> Group:
        board = self._board
        observer = board.observer
        tasks = observer.tasks
        banners = banner_lines(observer)
        height = self._console.height - FRAME_LINES - len(observer.robots) - len(banners)
        most_tasks = height - MOST_EVENTS if self._is_full_screen else SHOWN_TASKS
        room = max(height - FEWEST_EVENTS, 1)
        shown = _most_telling(tasks, min(max(most_tasks, SHOWN_TASKS), room))
        parts: list[RenderableType] = [
            Rule(board.title, align='left', style='dim'),
            *banners,
            team_line(observer.team if observer.is_led else None),
            progress_of(board),
            robots_table(observer),
            tasks_table(shown, board.now, with_reason=self._console.width >= 130, is_cut=True),
        ]
        lines = max(height - len(shown), FEWEST_EVENTS)
        if not self._is_full_screen:
            lines = min(lines, MOST_EVENTS)
        for event in list(board.events)[-lines:]:
            line = event_line(event, board.started_at)
            line.truncate(self._console.width, overflow='ellipsis')
            parts.append(line)
        if board.footer:
            parts.append(Text(board.footer, style='dim'))
        return Group(*parts)


def banner_lines(state: TeamState) -> list[Text]:
    """The states that nobody may miss, each on one line."""
    return [
        Text(
            f'{one.headline} {"(As last heard.) " * (one.as_of is not None)}{one.text}',
            style='bold yellow',
            no_wrap=True,
            overflow='ellipsis',
        )
        for one in banners_of(state)
    ]


def progress_of(board: Board) -> Table:
    """A bar of the tasks that have ended, and the time."""
    total = max(board.expected_tasks, len(board.observer.tasks))
    over = sum(task.state.is_final for task in board.observer.tasks)
    grid = Table.grid(padding=(0, 1))
    grid.add_row(
        ProgressBar(total=max(total, 1), completed=over, width=40),
        Text(f'{over} of {total} tasks ended'),
        Text(f'{max(board.now - board.started_at, 0.0):.0f} s', style='dim'),
    )
    return grid


def _most_telling(tasks: Sequence[Task], most: int) -> list[Task]:
    """Of a long ledger, what is still open and what ended last, in the order of submission."""
    is_open = [index for index, task in enumerate(tasks) if not task.state.is_final]
    ended = [index for index, task in enumerate(tasks) if task.state.is_final]
    room = max(most - len(is_open), 0)
    chosen = sorted([*ended[max(len(ended) - room, 0) :], *is_open[:most]])
    return [tasks[index] for index in chosen]


class LineView:
    """Events as lines, for logs and pipes."""

    def __init__(self, board: Board, console: Console) -> None:
        self._board = board
        self._console = console

    def __enter__(self) -> View:
        self._console.print(self._board.title)
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        return

    def hear(self, record: Record) -> None:
        if is_worth_telling(record) and self._board.retelling.is_first(record):
            self._console.print(event_line(record, self._board.started_at), soft_wrap=True)

    def refresh(self) -> None:
        return


class NoView:
    """Nothing at all."""

    def __enter__(self) -> View:
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        return

    def hear(self, record: Record) -> None:
        return

    def refresh(self) -> None:
        return


def view_of(
    board: Board,
    *,
    is_wanted: bool = True,
    to_stderr: bool = False,
    is_full_screen: bool = False,
) -> View:
    """The view that suits the place that the output goes to."""
    if not is_wanted:
        return NoView()
    console = PlainConsole(sys.stderr if to_stderr else sys.stdout)
    if console.is_terminal:
        return LiveView(board, console, is_full_screen=is_full_screen)
    return LineView(board, console)
