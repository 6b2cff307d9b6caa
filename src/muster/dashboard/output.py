# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What commands print: tables for people, JSON for programs."""

from __future__ import annotations

import sys
from typing import TYPE_CHECKING, Any

import click

from muster.core.text import printable

if TYPE_CHECKING:
    from rich.console import RenderableType

WIDTH = 180
"""Characters, where the output goes to a file or a pipe."""


def echo(text: object = '', *, err: bool = False, nl: bool = True) -> None:
    """`click.echo`, with control characters shown as symbols."""
    click.echo(printable(str(text)), err=err, nl=nl)


def print_json(value: Any) -> None:
    """One JSON document on one line; msgspec structs become objects."""
    import msgspec

    click.echo(msgspec.json.encode(value, enc_hook=str).decode())


def print_rich(*parts: RenderableType, to_stderr: bool = False) -> None:
    """Tables and text for people; plain and wide when nobody sits at a terminal."""
    from muster.dashboard.console import PlainConsole

    stream = sys.stderr if to_stderr else sys.stdout
    console = PlainConsole(stream, width=None if stream.isatty() else WIDTH)
    for part in parts:
        console.print(part)
