# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Makes the commands that the table of operations declares."""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any, Literal, get_args, get_origin

import click

from muster.cli.client.order import order_options, perform
from muster.core.operations.row import Cli, Operation
from muster.core.operations.table import OPERATIONS


def declared(group: str) -> Iterator[click.Command]:
    """Yield the commands of a group, or for an empty name those of `muster` itself."""
    forms = [(row, row.cli) for row in OPERATIONS.values() if row.cli and row.cli.help]
    for row, form in forms:
        for words in (form.words, form.also):
            parent, _, name = words.rpartition(' ')
            if parent == group and name and not name.startswith('--'):
                variants = [one for one in forms if one[1].words.startswith(f'{words} --')]
                yield _command(name, row, form, variants)


def _command(
    name: str, row: Operation, form: Cli, variants: list[tuple[Operation, Cli]]
) -> click.Command:
    names = {one.name.removesuffix('_id') if one.required else one.name: one for one in row.fields}
    flags = {other.words.rpartition('--')[2]: (one.name, other.help) for one, other in variants}

    def run(**given: Any) -> None:
        chosen = [operation for flag, (operation, _) in flags.items() if given.pop(flag)]
        arguments = {one.name: given.pop(key) for key, one in names.items()}
        perform(chosen[0] if chosen else row.name, arguments, **given)

    parameters: list[click.Parameter] = [
        *(
            click.Argument([key], nargs=-1)
            if one.type == tuple[str, ...]
            else click.Argument([key], type=_click_type(one.type))
            for key, one in names.items()
            if one.required
        ),
        *(
            click.Option([f'--{flag}'], is_flag=True, help=text)
            for flag, (_, text) in flags.items()
        ),
    ]
    for key, one in names.items():
        if not one.required:
            flag, metavar, text = form.options.get(key, (f'--{key.replace("_", "-")}', None, ''))
            parameters.append(
                click.Option(
                    [flag, key],
                    type=_click_type(one.type),
                    default=one.default,
                    metavar=metavar,
                    help=text,
                )
            )
    return click.command(name, help=form.help, params=parameters)(order_options(run))


def _click_type(kind: Any) -> Any:
    """Lists and mappings are written as JSON. The request's own type checks the result."""
    if get_origin(kind) is Literal:
        return click.Choice(get_args(kind))
    members = get_args(kind) or (kind,)
    return next((one for one in (str, bool, int, float) if one in members), _from_json)


def _from_json(text: str) -> Any:
    try:
        return json.loads(text)
    except (ValueError, RecursionError) as error:
        raise click.BadParameter(f'it must be JSON: {error}') from None


def __getattr__(name: str) -> click.Command:
    """Give a command to programs that import it from the module that it had in a release."""
    for command in () if name.startswith('_') else declared(''):
        if command.name == name.replace('_', '-'):
            return command
    raise AttributeError(f'module {__name__!r} has no attribute {name!r}')
