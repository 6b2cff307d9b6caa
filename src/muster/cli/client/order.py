# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What commands have in common that put one request to the team, and say what came of it."""

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING, Any

from muster.cli.arguments.options import (
    asked_again,
    new_request_id,
    request_id_option,
    timeout_option,
)
from muster.cli.terminal.output import echo, json_option, print_json
from muster.client.errors import LeftAloneError, OutcomeUnknownError

if TYPE_CHECKING:
    from muster.client import Client
    from muster.core.types import Request, RequestId, Response


def order_options(command: Callable[..., Any]) -> Callable[..., Any]:
    """The options that `order` takes."""
    in_time = timeout_option('How long to wait for the answer.')
    return request_id_option(in_time(json_option(command)))


def order(
    make: Callable[[RequestId], Request],
    said: str,
    *,
    request_id: str,
    timeout: float,
    as_json: bool,
    sequel: Callable[[Client, str], str] | None = None,
    connects_first: bool = False,
) -> None:
    """Put a request to the team.

    Parameters
    ----------
    said : what to say when it was accepted; `{task}` is the task that it was about.
    sequel : finds out more to say about that task.
    connects_first : call `make` only when the team is heard, which can take seconds.

    Raises
    ------
    RefusedError
        the team has refused it, and nothing was changed.
    """
    from muster.client import Client

    request_id = request_id or new_request_id()
    with Client() as team:
        if connects_first:
            team.now()
        response = ask(team, make(request_id), timeout)
        more = sequel(team, response.task_id) if sequel and not as_json else ''
    if as_json:
        print_json(response)
    else:
        echo(said.format(task=response.task_id) + more)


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
