# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster`: the operator's command line.

A command is declared in the table of operations, or is a module of `commands`. That module is
imported when it is called for, and itself imports ROS, pydantic and matplotlib only inside the
command, so that `--help` and completion answer at once. No error reaches a user as a traceback.
"""

from __future__ import annotations

import ast
import functools
import importlib
import keyword
import os
import sys
import warnings
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from difflib import get_close_matches
from importlib.metadata import EntryPoint, entry_points
from pathlib import Path
from typing import Any

import click

from muster import __version__
from muster.cli.terminal.output import echo
from muster.client.exits import ExitCode, code_of
from muster.core.types import ConfigurationError, MusterError
from muster.runtime.files.text_file import InputWarning
from muster.runtime.preparation import prepare_at_first_use

GROUPS = {
    'Try and simulate': ('init', 'demo', 'up', 'rehearse', 'simulate', 'campaign', 'inject'),
    'Prepare a site': ('import', 'check', 'equipment'),
    'Give work': (
        *('submit', 'mission', 'submit-all', 'schedule', 'confirm', 'amend', 'interrupt'),
        *('take-back', 'cancel', 'task', 'open-rmf'),
    ),
    'Control the team': (
        *('pause', 'resume', 'estop', 'evacuate', 'locate', 'get-up', 'home', 'lane', 'floor'),
        'shutdown',
        *('assist', 'site', 'squads', 'leave', 'robot', 'load'),
    ),
    'Watch the team': (
        'status',
        'alerts',
        'tasks',
        'account',
        'result',
        'explain',
        'resources',
        'loads',
        'station',
        'watch',
        'dashboard',
    ),
    'Record and report': ('record', 'replay', 'report'),
    'Models': ('model', 'learning', 'split', 'statistics'),
    'Maintain': (
        'doctor',
        'prepare',
        'bundle',
        'keys',
        'operators',
        'webhook',
        'storage',
        'recover',
        'backup',
        'restore',
        'clock',
        'completion',
        'version',
    ),
}
COMMANDS = tuple(name for names in GROUPS.values() for name in names)
"""In the order of `muster --help-all`."""
OF_ONE_THING = ('task', 'robot', 'assist')
"""The groups whose commands people also try without the group's name."""
FIRST_COMMANDS = {
    'demo': 'Watch a simulated team work and survive a failure.',
    'init': 'Write a project of your own.',
    'import': 'Turn a map of your site into a world file.',
    'check': 'Find mistakes in your files.',
    'up': 'Start a simulated team.',
    'submit': 'Give the team a task.',
    'status': 'Show the robots and their alerts.',
    'tasks': 'List the tasks.',
    'estop': 'Stop robots at once.',
    'doctor': 'Check the installation, a robot or the network.',
}
"""The overview of `muster --help`, which must fit a terminal of 80 columns and 24 lines."""
ENTRY_POINT_GROUP = 'muster.commands'
"""In which other packages name click commands of theirs."""

WITHOUT_ROS = {
    *('rehearse', 'simulate', 'import', 'check', 'split', 'statistics', 'doctor', 'prepare'),
    *('operators', 'storage', 'completion', 'version', 'model', 'campaign', 'learning'),
    *('init', 'bundle'),
}
"""Commands that do not wait for a new installation to be prepared."""
SIMULATING = {'demo', 'up', 'sim'}
REMEDIES = {
    'rclpy': "source ROS 2's setup file, or install muster with its extra [sim] or [ros]",
    'muster_msgs': "source the colcon workspace's install/setup.bash, or run `muster prepare`",
}
"""For modules that an incomplete installation lacks."""

DEBUG_VARIABLE = 'MUSTER_DEBUG'
"""Set to anything, it lets tracebacks through."""
_LISTS_ALL = 'muster.lists_all'


class CommandFailed(click.ClickException):
    """An error on its way to the user: one line (or a list of offences) and an exit status."""

    def __init__(self, message: str, exit_code: int) -> None:
        super().__init__(message)
        self._exit_code = exit_code

    @property
    def exit_code(self) -> int:  # type: ignore[override]
        return self._exit_code

    def show(self, file: Any = None) -> None:
        echo(f'muster: {self.message}', err=True)


class Commands(click.Group):
    """A group whose commands are imported on demand."""

    def list_commands(self, ctx: click.Context) -> list[str]:
        return [
            *dict.fromkeys((*COMMANDS, *_declared())),
            *sorted(entry.name for entry in _of_other_packages()),
        ]

    def get_command(self, ctx: click.Context, cmd_name: str) -> click.Command | None:
        name = _identifier(cmd_name)
        if cmd_name not in COMMANDS or not _source(name).exists():
            return _declared().get(cmd_name) or _load(cmd_name)
        command: click.Command = getattr(
            importlib.import_module(f'muster.cli.commands.{name}'), name
        )
        if isinstance(command, click.Group):
            command.commands = {**_declared(cmd_name), **command.commands}
        return command

    def format_help(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        """A terminal gets one screen. A pipe gets every command, for `grep` and pagers."""
        if ctx.meta.get(_LISTS_ALL) or not sys.stdout.isatty():
            super().format_help(ctx, formatter)
            return
        self.format_usage(ctx, formatter)
        self.format_help_text(ctx, formatter)
        with formatter.section('Common commands'):
            formatter.write_dl(list(FIRST_COMMANDS.items()))
        with formatter.section('More'):
            formatter.write_dl(
                [
                    ('muster --help-all', 'List all commands, options and exit statuses.'),
                    ('muster COMMAND --help', 'Describe one command.'),
                ]
            )

    def format_commands(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        """By purpose, each with the whole first sentence of its help."""
        others = tuple(name for name in self.list_commands(ctx) if name not in COMMANDS)
        width = max(map(len, (*COMMANDS, *others)))
        for title, names in {**GROUPS, 'Other commands': others}.items():
            commands = ((name, _outline(name) or self.get_command(ctx, name)) for name in names)
            rows = [
                (name.ljust(width), command.get_short_help_str(limit=sys.maxsize))
                for name, command in commands
                if command is not None
            ]
            if rows:
                with formatter.section(title):
                    formatter.write_dl(rows)

    def resolve_command(
        self, ctx: click.Context, args: list[str]
    ) -> tuple[str | None, click.Command | None, list[str]]:
        known = COMMANDS if args[0] in COMMANDS else self.list_commands(ctx)
        is_run = args[0] in known and not ctx.resilient_parsing
        if (
            is_run
            and args[0] not in WITHOUT_ROS
            and not {'-h', '--help', '--url'} & {one.partition('=')[0] for one in args}
        ):
            prepare_at_first_use(simulates=args[0] in SIMULATING)
        if args[0] in known or args[0].startswith('-') or ctx.resilient_parsing:
            return super().resolve_command(ctx, args)
        word = args[0].lower()
        grouped = [
            f'{name} {word}'
            for name in OF_ONE_THING
            if word in getattr(self.get_command(ctx, name), 'commands', ())
        ]
        alike = ' or '.join(map(repr, grouped or get_close_matches(word, known, n=2)))
        hint = f' Did you mean {alike}?' if alike else ''
        raise click.UsageError(f'No such command {args[0]!r}.{hint}', ctx)

    def invoke(self, ctx: click.Context) -> Any:
        try:
            with _plain_warnings():
                return super().invoke(ctx)
        except MusterError as error:
            raise CommandFailed(str(error), code_of(error)) from error
        except KeyboardInterrupt:
            raise CommandFailed('interrupted', ExitCode.INTERRUPTED) from None
        except (click.ClickException, click.exceptions.Exit, click.Abort, BrokenPipeError):
            raise
        except Exception as error:
            if DEBUG_VARIABLE in os.environ:
                raise
            if isinstance(error, ModuleNotFoundError) and '.' not in (error.name or '.'):
                remedy = REMEDIES.get(error.name or '', 'see docs/start/installing.md')
                raise CommandFailed(f'{error}: {remedy}', ExitCode.FAILED) from error
            raise CommandFailed(
                f'internal error: {type(error).__name__}: {error} '
                f'(set {DEBUG_VARIABLE}=1 for the traceback, and please report it)',
                ExitCode.FAILED,
            ) from error


@contextmanager
def _plain_warnings() -> Iterator[None]:
    """Print each warning about the user's input once, without Python's source location."""
    with warnings.catch_warnings():
        warnings.simplefilter('default', InputWarning)
        show_other = warnings.showwarning
        shown: set[str] = set()

        def show(
            message: Warning | str, category: type[Warning], *more: Any, **named: Any
        ) -> None:
            if not issubclass(category, InputWarning):
                show_other(message, category, *more, **named)
            elif str(message) not in shown:
                shown.add(str(message))
                echo(f'muster: warning: {message}', err=True)

        warnings.showwarning = show
        yield


@functools.cache
def _declared(group: str = '') -> dict[str, click.Command]:
    """The table is imported only now, so that `muster estop` does not wait for it."""
    from muster.cli.client.table_commands import declared

    return {str(command.name): command for command in declared(group)}


def _identifier(command: str) -> str:
    return command.replace('-', '_') + ('_' if keyword.iskeyword(command) else '')


def _source(name: str) -> Path:
    return Path(__file__).with_name('commands') / f'{name}.py'


def _outline(command: str) -> click.Command | None:
    """One of muster's commands with only its help, read from the source without importing it."""
    name = _identifier(command)
    with suppress(OSError):
        source = _source(name).read_bytes()
        for node in ast.parse(source).body:
            if isinstance(node, ast.FunctionDef) and node.name == name:
                return click.Command(command, help=ast.get_docstring(node))
    return None


def _of_other_packages() -> Iterable[EntryPoint]:
    return entry_points(group=ENTRY_POINT_GROUP)


def _load(name: str) -> click.Command | None:
    """A command of another package; None when there is none of that name."""
    for entry in _of_other_packages():
        if entry.name != name:
            continue
        try:
            command: click.Command = entry.load()
        except (ImportError, AttributeError) as error:
            raise ConfigurationError(
                f'the command {name!r} ({entry.value}) cannot be loaded: {error}; reinstall its '
                'package'
            ) from error
        return command
    return None


def _list_all(ctx: click.Context, _: click.Parameter, is_given: bool) -> None:
    if is_given and not ctx.resilient_parsing:
        ctx.meta[_LISTS_ALL] = True
        click.echo(ctx.get_help())
        ctx.exit()


@click.group(
    cls=Commands,
    context_settings={'help_option_names': ['-h', '--help'], 'max_content_width': 99},
    epilog=(
        'Exit status: 0 done; 1 refused or failed; 2 wrong arguments or files; 3 no running '
        'team found; 4 no answer, outcome unknown; 130 interrupted. ROS_DOMAIN_ID chooses the '
        'team when it is set; otherwise the team that `muster up` or `muster demo` runs for this '
        'user is found by itself.'
    ),
)
@click.version_option(__version__)
@click.option(
    '--help-all',
    is_flag=True,
    is_eager=True,
    expose_value=False,
    callback=_list_all,
    help='List all commands and exit.',
)
def cli() -> None:
    """Coordinate a team of humanoid robots: no server, no single point of failure."""


def main() -> None:
    """Entry point of the console script."""
    try:
        cli.main(prog_name='muster')
    except BrokenPipeError:
        # The reader of a pipe has had enough; keep Python from complaining at exit.
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
        sys.exit(ExitCode.FAILED)
