# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How a command reaches its team: over ROS, or with `--url` over HTTP."""

from __future__ import annotations

import os
from typing import TYPE_CHECKING

import click

from muster.cli.arguments.options import ANSWER_S
from muster.runtime.preparation import prepare_at_first_use

if TYPE_CHECKING:
    from muster.client import Client
    from muster.client.transport import Transport

_URLS = 'muster.urls'


def _keep(context: click.Context, _: click.Parameter, urls: tuple[str, ...]) -> None:
    context.meta[_URLS] = (*context.meta.get(_URLS, ()), *urls)


url_option = click.option(
    '--url',
    multiple=True,
    metavar='URL',
    expose_value=False,
    callback=_keep,
    help="Use a robot's HTTP server, with the token in MUSTER_TOKEN. Repeat it for more robots.",
)


def uses_ros() -> bool:
    """Whether the running command was given neither a URL nor a transport."""
    context = click.get_current_context(silent=True)
    return context is None or not (context.meta.get(_URLS) or context.obj)


def given_transport(timeout: float) -> Transport:
    """Return the connection of a command that does not use ROS. A program that invokes commands
    can give one as click's `obj`, such as that of a team in virtual time."""
    from muster.client.connections.single_use import SingleUseConnections
    from muster.client.http import HttpTransport
    from muster.client.transport import TOKEN_VARIABLE

    context, token = click.get_current_context(), os.environ.get(TOKEN_VARIABLE, '')
    urls = context.meta.get(_URLS, ())
    return context.obj or HttpTransport(urls, token, timeout, SingleUseConnections())


def connect(timeout: float = ANSWER_S) -> Client:
    """Return the client of the running command, to be used as a context manager."""
    from muster.client import Client

    if not uses_ros():
        return Client(timeout=timeout, transport=given_transport(timeout))
    prepare_at_first_use()
    return Client(timeout=timeout)
