# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The `muster` command line, from the commands themselves."""

from __future__ import annotations

import functools
import inspect
import re
from collections import Counter
from collections.abc import Iterator

import click

from muster.cli.main import COMMANDS, GROUPS, cli

PAGES = {
    'simulate': ('Try and simulate', 'Prepare a site'),
    'work': ('Give work',),
    'control': ('Control the team',),
    'watch': ('Watch the team', 'Record and report'),
    'models': ('Models',),
    'maintain': ('Maintain',),
}
"""The groups of `muster --help-all` on each page. Commands of no group are on the first."""
COMMON = ('--url', '--json', '--timeout', '--request-id')
GATHERING = ('task', 'robot')
"""Groups that give second names to other commands."""
FEWEST_SHARED = 3
"""Fewer repeated options than this are quicker to read again than to look up."""

Row = tuple[str, str]
"""The names of an option, and its meaning."""

_FLAG = re.compile(r'--[\w-]+')


def describe_commands(page: str) -> str:
    """Each command of a page: usage, other names, what it does, and its options."""
    commands = [names for names in _commands() if _page(names[0]) == page]
    described: dict[Row, str] = {}
    return '\n\n'.join(block for names in commands for block in _described(described, *names))


def describe_common_options() -> str:
    """The options that many commands share."""
    return _table(list(_common()))


def describe_options(context: click.Context) -> str:
    """All options of one command."""
    return _table(_options(context))


@functools.cache
def _commands() -> list[list[click.Context]]:
    """Every command under all its names, with the main name first."""
    found: dict[str | None, list[click.Context]] = {}
    contexts = _below(click.Context(cli, info_name='muster'))
    for context in sorted(contexts, key=lambda one: one.command_path.split()[1] in GATHERING):
        found.setdefault(context.command.help, []).append(context)
    return list(found.values())


def _below(parent: click.Context) -> Iterator[click.Context]:
    if isinstance(group := parent.command, click.Group):
        for name in group.list_commands(parent):
            command = group.get_command(parent, name)
            assert command is not None
            context = click.Context(command, info_name=name, parent=parent)
            yield context
            yield from _below(context)


def _page(context: click.Context) -> str:
    name = context.command_path.split()[1]
    return next(
        page
        for page, titles in PAGES.items()
        if name not in COMMANDS or any(name in GROUPS[title] for title in titles)
    )


@functools.cache
def _common() -> dict[Row, str]:
    """The usual row of each common option. A command with another one describes it itself."""
    rows = Counter(row for names in _commands() for row in _options(names[0]))
    return {
        next(row for row, _ in rows.most_common() if row[0].startswith(f'`{flag}')): flag
        for flag in COMMON
    }


def _options(context: click.Context) -> list[Row]:
    return [_row(one, context) for one in context.command.params if isinstance(one, click.Option)]


def _described(
    described: dict[Row, str], context: click.Context, *aliases: click.Context
) -> Iterator[str]:
    """One command. `described` names the first command of the page that has each option."""
    command, rows = context.command, _options(context)
    yield f'## {context.command_path}'
    usage = ' '.join(command.collect_usage_pieces(context))
    yield f'```text\n{context.command_path} {usage}\n```'
    if aliases:
        yield f'Also named {", ".join(f"`{one.command_path}`" for one in aliases)}.'
    yield from map(_paragraph, re.split(r'\n\s*\n', inspect.cleandoc(command.help or '')))
    if isinstance(command, click.Group):
        yield f'Commands: {", ".join(f"`{name}`" for name in command.list_commands(context))}.'
    own = [row for row in rows if row not in _common()]
    repeated = _repeated(own, described)
    if new := [row for row in own if not any(row in group for group in repeated.values())]:
        yield _table(new)
        described.update({row: context.command_path for row in new if row not in described})
    for other, group in repeated.items():
        flags = ', '.join(f'`{flag}`' for names, _ in group for flag in _FLAG.findall(names))
        yield f'Options as for [`{other}`](#{other.replace(" ", "-")}): {flags}.'
    if shared := [f'`{flag}`' for row, flag in _common().items() if row in rows]:
        yield f'[Common options](cli.md#common-options): {", ".join(shared)}.'


def _repeated(rows: list[Row], described: dict[Row, str]) -> dict[str, list[Row]]:
    """The options to refer to instead of describing them again, by the command that has them."""
    groups: dict[str, list[Row]] = {}
    for row in rows:
        if row in described:
            groups.setdefault(described[row], []).append(row)
    return {other: group for other, group in groups.items() if len(group) >= FEWEST_SHARED}


def _table(rows: list[Row]) -> str:
    lines = (f'| {names} | {meaning} |' for names, meaning in rows)
    return '\n'.join(['| option | meaning |', '|---|---|', *lines])


def _paragraph(text: str) -> str:
    """Text as markdown. A paragraph that click must not wrap (\\b) is one of examples."""
    if not text.startswith('\b'):
        return ' '.join(text.split())
    heading, *lines = text.lstrip('\b\n').splitlines()
    body = '\n'.join(line.strip() for line in lines)
    return f'{heading}\n\n```console\n{body}\n```'


def _row(option: click.Option, context: click.Context) -> Row:
    record = option.get_help_record(context)
    assert record is not None
    names, meaning = record
    return f'`{_cell(names)}`', _cell(meaning)


def _cell(text: str) -> str:
    return ' '.join(text.split()).replace('|', '\\|')
