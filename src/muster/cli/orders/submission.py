# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What `muster submit-all` does with an order list."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

from rich.console import Console
from rich.progress import BarColumn, MofNCompleteColumn, Progress, TextColumn, TimeRemainingColumn

from muster.cli.client.connection import connect
from muster.cli.terminal.output import echo, print_json
from muster.client.errors import LeftAloneError, NoTeamError, OutcomeUnknownError, RefusedError
from muster.client.orders.reading import Order, in_words, read_orders
from muster.client.orders.sending import Outcome, Sender

BATCH = 'order'
LINE_EVERY = 1000
"""Orders between two lines of progress, where there is no terminal."""
AGAIN = 'Run the same command again: it creates no duplicates'


def submit_orders(
    path: Path,
    *,
    batch: str,
    ignored: Collection[str],
    encoding: str,
    is_dry_run: bool,
    as_json: bool,
) -> None:
    """Check all orders, and send them if none is wrong.

    Raises
    ------
    ConfigurationError, RefusedError, NoTeamError
        nothing was sent, unless the message says so.
    OutcomeUnknownError, LeftAloneError
        some orders may have been accepted.
    """
    orders = read_orders(path, ignored, encoding=encoding)
    with connect() as team:
        sender = Sender(team, orders, batch or BATCH)
        outcome = sender.outcome
        with _progress('checked', len(orders)) as advance:
            sender.check(advance)
        if outcome.unanswered:
            raise NoTeamError(
                'the team did not answer while the orders were checked; none was sent'
            )
        if outcome.refused:
            raise RefusedError(f'no order was sent:\n{_refusals(path, orders, outcome)}')
        if not is_dry_run:
            try:
                with _progress('sent', len(orders) - len(outcome.known)) as advance:
                    sender.send(advance)
            except KeyboardInterrupt:
                raise LeftAloneError(f'interrupted; accepted orders stay. {AGAIN}') from None
    _tell(orders, outcome, is_dry_run, as_json)
    if outcome.unanswered:
        raise OutcomeUnknownError(f'{len(outcome.unanswered)} orders have no answer. {AGAIN}')
    if outcome.refused:
        raise RefusedError(f'refused since the check:\n{_refusals(path, orders, outcome)}')


def _refusals(path: Path, orders: Sequence[Order], outcome: Outcome) -> str:
    refused = outcome.refused
    return in_words(path, ((one.line, refused[one.key]) for one in orders if one.key in refused))


def _tell(orders: Sequence[Order], outcome: Outcome, is_dry_run: bool, as_json: bool) -> None:
    if as_json:
        print_json(
            [
                {
                    'line': order.line,
                    'id': order.key,
                    'task_id': outcome.tasks.get(order.key, ''),
                    'was_known': order.key in outcome.known,
                    'refusal': outcome.refused.get(order.key, ''),
                }
                for order in orders
            ]
        )
        return
    known = len(outcome.known)
    new = (len(orders) if is_dry_run else len(outcome.tasks)) - known
    text = f'{new} of {len(orders)} orders {"would be accepted" if is_dry_run else "accepted"}'
    if known:
        text += f'; the team has {known} already (to have them done again, give --request-id)'
    echo(text)


@contextmanager
def _progress(verb: str, total: int) -> Iterator[Callable[[], None]]:
    console = Console(stderr=True)
    columns = TextColumn(verb), BarColumn(), MofNCompleteColumn(), TimeRemainingColumn()
    with Progress(
        *columns, console=console, transient=True, disable=not console.is_terminal
    ) as bar:
        task = bar.add_task(verb, total=total)

        def advance() -> None:
            bar.advance(task)
            done = int(bar.tasks[0].completed)
            if not console.is_terminal and done % LINE_EVERY == 0:
                echo(f'{verb} {done} of {total}', err=True)

        yield advance
