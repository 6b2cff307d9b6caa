# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`--site`, `--robots` and `--tasks`: a team and its work, made for a site map."""

from __future__ import annotations

import functools
import tempfile
from collections.abc import Callable
from pathlib import Path
from typing import Any

import click
from click.core import ParameterSource

from muster.cli.arguments.import_options import import_options
from muster.cli.terminal.output import echo
from muster.runtime.files.path_option import UserPath

IMPORT_OPTIONS = (
    *('graph', 'keep_offset', 'map_file', 'vehicle_type', 'restrict_types'),
    *('keepout_mask', 'speed_mask', 'speed_filter', 'inside', 'skip_missing', 'doorways'),
)
OPTIONS = (
    click.option(
        '--site',
        type=UserPath(dir_okay=False, path_type=Path),
        help='Make a team and tasks for this world file, or any file that `muster import` reads.',
    ),
    click.option(
        '--robots',
        type=click.IntRange(1),
        default=4,
        show_default=True,
        help='With --site: the number of robots.',
    ),
    click.option(
        '--tasks',
        type=click.IntRange(0),
        default=8,
        show_default=True,
        help='With --site: the number of tasks.',
    ),
)


def site_options(argument: str) -> Callable[[Callable[..., Any]], Callable[..., Any]]:
    """Add the options to a command whose `argument`, `team` or `scenario`, names a file.

    With `--site` the command gets the name of the generated file there; one that takes a
    team also gets the scenario with the tasks, as `work`.
    The files go into the
    command's `--runs` folder, or else into a temporary one that is kept.
    """

    def decorate(command: Callable[..., Any]) -> Callable[..., Any]:
        @functools.wraps(command)
        def with_site(site: Path | None, robots: int, tasks: int, **given: Any) -> Any:
            options = {name: given.pop(name) for name in IMPORT_OPTIONS}
            if site is None:
                _refuse(('robots', 'tasks', *IMPORT_OPTIONS), 'has no meaning without --site')
                return command(**given)
            _refuse((argument,), 'and --site both say what to run: give one of them')
            if not tasks and argument != 'team':
                raise click.UsageError('--tasks is 0, which leaves nothing to do: give 1 or more')
            from muster.sites import load_site
            from muster.sites.trial import write_trial

            loaded = load_site(site, **options)
            folder = _new_folder(given.get('runs'))
            trial = write_trial(loaded.world, folder, robots, tasks or 1, given.get('seed', 0))
            found = ', '.join(f'{kind}: {count}' for kind, count in loaded.found.items())
            echo(f'{site.name} has {found}; the generated files are in {folder}', err=True)
            if loaded.left_out:
                echo('Parts of it were left out: `muster import` lists them.', err=True)
            if argument != 'team':
                return command(**{**given, argument: str(trial.scenario_file)})
            work = trial.scenario_file if tasks else None
            return command(**{**given, argument: str(trial.team_file)}, work=work)

        for option in reversed((*OPTIONS, import_options)):
            with_site = option(with_site)
        return with_site

    return decorate


def _refuse(names: tuple[str, ...], why: str) -> None:
    context = click.get_current_context()
    for parameter in context.command.params:
        name = parameter.name or ''
        if name in names and context.get_parameter_source(name) is not ParameterSource.DEFAULT:
            shown = parameter.opts[0] if isinstance(parameter, click.Option) else name.upper()
            raise click.UsageError(f'{shown} {why}')


def _new_folder(runs: Path | None) -> Path:
    from muster.core.types import ConfigurationError

    parent = runs / 'sites' if runs is not None else None
    try:
        if parent is not None:
            parent.mkdir(parents=True, exist_ok=True)
        return Path(tempfile.mkdtemp(prefix='site_', dir=parent))
    except OSError as error:
        raise ConfigurationError(
            f'{parent}: cannot be made ({error.strerror}); choose another place with --runs'
        ) from error
