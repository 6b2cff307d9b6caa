# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Options that several commands have."""

from __future__ import annotations

import shlex
import sys
from collections.abc import Callable
from typing import Any

import click

from muster.cli.arguments.quantities import Duration
from muster.client.identity import account as account
from muster.client.identity import new_request_id as new_request_id

ANSWER_S = 15.0
"""[s] in which a team that lost its leader has a new one and answers."""


def timeout_option(help_text: str) -> Callable[[Any], Any]:
    """`--timeout SECONDS`, with its own explanation."""
    return click.option(
        '--timeout',
        type=Duration(min=0.1),
        default=ANSWER_S,
        show_default=True,
        metavar='SECONDS',
        help=help_text,
    )


def asked_again(request_id: str) -> str:
    """The command line that was typed, with the id that makes it safe to repeat."""
    arguments = sys.argv[1:]
    if '--request-id' not in arguments:
        arguments = [*arguments, '--request-id', request_id]
    return shlex.join(['muster', *arguments])


request_id_option = click.option(
    '--request-id', default='', metavar='ID', help='For asking again; made up if not given.'
)

rate_option = click.option(
    '--rate',
    type=click.FloatRange(min=0.1, max=10),
    default=1.0,
    show_default=True,
    help='Simulated seconds per second.',
)

dashboard_option = click.option(
    '--dashboard', is_flag=True, help='Serve the web page too, and say where.'
)

gui_option = click.option('--gui', is_flag=True, help='Show the PyBullet window; needs a display.')

network_option = click.option(
    '--allow-network',
    is_flag=True,
    help='Let the simulation discover other computers, and real robots on them.',
)
