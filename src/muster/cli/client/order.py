# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What commands have in common that put one request to the team, and say what came of it."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import TYPE_CHECKING, Any

import click

from muster.cli.arguments.options import (
    asked_again,
    new_request_id,
    request_id_option,
    timeout_option,
)
from muster.cli.client.connection import connect, url_option
from muster.cli.terminal.output import echo, json_option, print_json
from muster.client.errors import LeftAloneError, NoTeamError, OutcomeUnknownError
from muster.core.operations.table import OPERATIONS

if TYPE_CHECKING:
    from muster.client import Client
    from muster.core.types import Request, RequestId, Response


def order_options(command: Callable[..., Any]) -> Callable[..., Any]:
    """The options that `order` takes."""
    in_time = timeout_option('How long to wait for the answer.')
    return request_id_option(in_time(url_option(json_option(command))))


def perform(operation: str, arguments: Mapping[str, Any], said: str = '', **how: Any) -> None:
    """Ask for an operation of the table, and print what its row says, unless `said` is given."""
    row = OPERATIONS[operation]
    assert row.cli is not None
    try:
        row.build('', **arguments)
    except ValueError as error:
        raise click.UsageError(str(error)) from None
    try:
        order(
            lambda key: row.build(key, **arguments),
            said or row.cli.said,
            arguments=arguments,
            **how,
        )
    except NoTeamError as error:
        remedy = '\nNothing was stopped. `muster estop --all` stops the robots.' * row.is_stop
        raise NoTeamError(f'{error}{remedy}') from None


def order(
    make: Callable[[RequestId], Request],
    said: str,
    *,
    request_id: str,
    timeout: float,
    as_json: bool,
    sequel: Callable[[Client, str], str] | None = None,
    connects_first: bool = False,
    arguments: Mapping[str, Any] | None = None,
) -> None:
    """Put a request to the team.

    Parameters
    ----------
    said : what to say when it was accepted; `{task}` is the task that it was about.
    arguments : what else `said` may name.
    sequel : finds out more to say about that task.
    connects_first : call `make` only when the team is heard, which can take seconds.

    Raises
    ------
    RefusedError
        the team has refused it, and nothing was changed.
    """

    request_id = request_id or new_request_id()
    with connect() as team:
        if connects_first:
            team.now()
        response = ask(team, make(request_id), timeout)
        more = sequel(team, response.task_id) if sequel and not as_json else ''
    if as_json:
        print_json(response)
    else:
        echo(said.format(task=response.task_id, **arguments or {}) + more)


def ask(team: Client, request: Request, timeout: float) -> Response:
    """`Client.request`, with errors that name the command line that is safe to repeat."""
    again = f'To ask again without doing it twice:\n  {asked_again(request.request_id)}'
    try:
        return team.request(request, timeout)
    except OutcomeUnknownError as error:
        raise OutcomeUnknownError(f'{error}. {again}', request.request_id) from None
    except KeyboardInterrupt:
        raise LeftAloneError(
            f'interrupted: the outcome of request {request.request_id} is unknown. {again}'
        ) from None
