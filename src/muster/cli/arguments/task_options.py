# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What can be asked of a task on the command line, when it is submitted and when it is changed.

Every option is absent unless it was typed, so that a change touches nothing else; what a new task
then is, is for the core to say.
"""

from __future__ import annotations

import functools
import json
from collections.abc import Callable, Iterator
from typing import Any

import click

from muster.cli.arguments.demands import AMOUNT, ROLE
from muster.cli.arguments.quantities import Duration, Moment
from muster.core.task_fields import FIELDS, MOST_AMOUNT, SETTINGS, TaskField
from muster.runtime.files.moments import When, team_time


def _json_object(ctx: click.Context, param: click.Parameter, value: str | None) -> str | None:
    if not value:
        return value
    try:
        parsed = json.loads(value)
    except ValueError as error:
        raise click.BadParameter(f'{value!r} is not JSON: {error}') from error
    if not isinstance(parsed, dict):
        raise click.BadParameter(
            f'{value!r} is not a JSON object, such as {{"parcel": "parcel_1"}}'
        )
    return value


def _labels(ctx: click.Context, param: click.Parameter, values: tuple[str, ...]) -> Any:
    pairs = [value.partition('=') for value in values]
    for value, (name, equals, _) in zip(values, pairs, strict=True):
        if not (name and equals):
            raise click.BadParameter(f'{value!r} is not NAME=VALUE, such as order=4711')
    labels = {name: text for name, _, text in pairs}
    for name, _, text in pairs:
        if labels[name] != text:
            raise click.BadParameter(f'{name!r} has two values, but a label has one; give it once')
    return labels or None


def label_option(purpose: str) -> Callable[[Callable[..., Any]], Callable[..., Any]]:
    """`--label NAME=VALUE`, which gives `labels`: a dict, or None."""
    return click.option(
        '--label',
        'labels',
        multiple=True,
        callback=_labels,
        metavar='NAME=VALUE',
        help=f'{purpose}; repeatable.',
    )


_WHEN = 'Give a time from now (90, 5m, 1h30m), a date and time (2027-03-01T17:00), or a date'
_SOFT_DEADLINE = click.option(
    '--soft-deadline',
    type=Moment(may_be_past=True, is_deadline=True),
    metavar='WHEN',
    help='Like --deadline, but may be missed, at --late-cost.',
)


def option_name(field: TaskField) -> str:
    """Without its leading dashes. A flag that is set by default has an option that clears it."""
    name = (field.short or field.name).replace('_', '-')
    return f'not-{name}' if field.default is True else name


def _option(field: TaskField) -> Callable[[Callable[..., Any]], Callable[..., Any]]:
    if field.name == 'deadline_is_soft':
        return _SOFT_DEADLINE
    is_deadline = field.name == 'deadline_s'
    limits: dict[str, Any] = {'min': field.least}
    if field.most != MOST_AMOUNT:
        limits['max'] = field.most
    named = field.refers_to.upper() or 'NAME'
    kinds: dict[str | None, dict[str, Any]] = {
        'text': {'metavar': named},
        'flag': {'is_flag': True},
        'count': {'type': click.IntRange(**limits), 'metavar': 'NUMBER'},
        'amount': {'type': click.FloatRange(**limits), 'metavar': 'NUMBER'},
        'duration': {'type': Duration(**limits), 'metavar': 'SECONDS'},
        'moment': {'type': Moment(not is_deadline, is_deadline), 'metavar': 'WHEN'},
        'json': {'callback': _json_object, 'metavar': 'JSON'},
        'names': {'multiple': True, 'metavar': named},
        'amounts': {'multiple': True, 'type': AMOUNT, 'metavar': 'NAME=AMOUNT'},
        'labels': {'multiple': True, 'callback': _labels, 'metavar': 'NAME=VALUE'},
        'roles': {'multiple': True, 'type': ROLE, 'metavar': 'NAME[:DEMAND,...]'},
    }
    settings, text = kinds[field.kind], field.help
    if 'multiple' in settings:
        text += ' Repeatable.'
    elif field.kind == 'moment':
        text += f' {_WHEN}, which means its {"end" if is_deadline else "start"}.'
    elif field.kind == 'json':
        text += ' For example, \'{"parcel": "parcel_1"}\'.'
    elif field.most and field.default:
        text += f' A new task has {field.default:g}.'
    return click.option(f'--{option_name(field)}', field.name, help=text, **settings)


_TYPED = (*SETTINGS, FIELDS['parameters'])
synchronised = _option(FIELDS['starts_with'])
"""Only a single new task can set out with others."""


def task_options(command: Callable[..., Any]) -> Callable[..., Any]:
    """Give a command the options of all fields that a task can have, and that can be changed."""
    options = [_option(one) for one in _TYPED if one.amending != 'refused']
    return functools.reduce(lambda one, option: option(one), reversed(options), command)


def removable() -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield each option that a task can be without, and the values that its fields then have."""
    for field in _TYPED:
        has_always = field.most and field.default
        if not (has_always or field.qualifies or field.amending == 'refused'):
            together = [one for one in _TYPED if field.name in (one.name, one.qualifies)]
            yield option_name(field), {one.name: one.default for one in together}


def check_together(options: dict[str, Any]) -> None:
    """Options that contradict one another, whatever the task is otherwise."""
    if options['deadline_s'] and options['soft_deadline']:
        raise click.UsageError('--deadline and --soft-deadline: give one of the two')
    due, start = options['deadline_s'] or options['soft_deadline'], options['earliest_start_s']
    if due and start and start > 1e-3 and due <= start:
        raise click.UsageError(
            f'--not-before {start:g} is not before the deadline, {due:g} s from now'
        )
    roles, robots = options['roles'], options['robots_needed']
    if roles and robots not in (None, len(roles)):
        raise click.UsageError(
            f'--robots {robots}, but {len(roles)} roles: give one --role for each robot, or none'
        )


def given_fields(options: dict[str, Any], now: float) -> dict[str, Any]:
    """The fields of a task that were asked for, at the team's node time."""
    given = {
        one.name: not one.default if one.kind == 'flag' else type(one.default)(options[one.name])
        for one in _TYPED
        if _was_typed(options.get(one.name))
    }
    if options['roles']:
        given['robots_needed'] = len(options['roles'])
    given |= {name: team_time(when, now) for name, when in given_times(options).items()}
    if 'deadline_s' in given:
        given['deadline_is_soft'] = bool(options['soft_deadline'])
    return given


def given_times(options: dict[str, Any]) -> dict[str, When]:
    """The deadline and the earliest start as they were typed, by their names in `TaskSpec`."""
    due, start = options['deadline_s'] or options['soft_deadline'], options['earliest_start_s']
    typed = {'deadline_s': due, 'earliest_start_s': start}
    return {name: left.when for name, left in typed.items() if left is not None}


def _was_typed(value: object) -> bool:
    return value is not None and value is not False and value != ()
