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

if TYPE_CHECKING:
    from muster.cli.client.team_link import TeamLink
    from muster.core.types import Request, RequestId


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
    sequel: Callable[[TeamLink, str], str] | None = None,
) -> None:
    """Put a request to the team.

    Parameters
    ----------
    said : what to say when it was accepted; `{task}` is the task that it was about.
    sequel : finds out more to say about that task.

    Raises
    ------
    RefusedError
        the team has refused it, and nothing was changed.
    """
    from muster.cli.client.team_link import TeamLink, team_environment

    request_id = request_id or new_request_id()
    with TeamLink(team_environment()) as link:
        link.find_team()
        response = link.ask(make(request_id), timeout, asked_again(request_id))
        more = sequel(link, response.task_id) if sequel and not as_json else ''
    if as_json:
        print_json(response)
    else:
        echo(said.format(task=response.task_id) + more)
