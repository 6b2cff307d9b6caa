# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The arguments of the launch files, and the options and ROS parameters of the processes."""

from __future__ import annotations

import ast
import inspect
import itertools
from pathlib import Path

import click

from muster.ros import robot_process
from muster.ros.base import robot_parameters
from muster.ros.base.parameters import Number, Switch, Text
from muster_sim.main import cli as simulator
from reference.commands import describe_options
from reference.tables import reference_table

LAUNCH_FILES = sorted((Path(__file__).resolve().parents[2] / 'launch').glob('*.launch.py'))


def describe_launch_arguments(file: Path) -> str:
    """Reads the source, because `launch` is not installed everywhere."""
    rows = []
    for call in ast.walk(ast.parse(file.read_text(encoding='utf-8'))):
        if isinstance(call, ast.Call) and getattr(call.func, 'id', '') == 'DeclareLaunchArgument':
            given = {one.arg: one.value for one in call.keywords}
            name, meaning = map(ast.literal_eval, (call.args[0], given['description']))
            rows.append((f'`{name}`', _launch_default(given.get('default_value')), meaning))
    return reference_table(('argument', 'default', 'meaning'), rows)


def _launch_default(value: ast.expr | None) -> str:
    """A default that is computed is left out, and the argument's description states it."""
    if value is None:
        return 'required'
    return f'`{value.value}`' if isinstance(value, ast.Constant) and value.value else ''


def describe_robot_options() -> str:
    """The options of `muster_robot`."""
    rows = [
        (
            f'`{one.option_strings[-1]}'
            + ('`' if one.nargs == 0 else f' {one.metavar or one.dest.upper()}`'),
            f'{one.help[0].upper()}{one.help[1:]}.' + ' Required.' * one.required,
        )
        for one in robot_process._parser()._actions
        if one.help and one.dest != 'help'
    ]
    ros = ('`--ros-args ...`', 'ROS arguments, such as `--params-file FILE`.')
    return reference_table(('option', 'meaning'), [*rows, ros])


def describe_simulator_options() -> str:
    """The options of `muster_sim`."""
    return describe_options(click.Context(simulator))


def describe_parameters(node: str) -> str:
    """A parameter's docstring, where it has one, replaces its short description."""
    docstrings = _docstrings()
    rows = [
        (f'`{one.name}`', *_default_and_range(one), docstrings.get(one, one.description))
        for one in robot_parameters.BY_NODE[node]
    ]
    return reference_table(('parameter', 'default', 'range', 'description'), rows)


def _default_and_range(parameter: Number | Switch | Text) -> tuple[str, str]:
    if isinstance(parameter, Number):
        return f'{parameter.default:g}', f'{parameter.least:g} to {parameter.most:g}'
    if isinstance(parameter, Switch):
        return str(parameter.default).lower(), ''
    return f'`{parameter.default}`' if parameter.default else '', ''


def _docstrings() -> dict[Number | Switch | Text, str]:
    found = {}
    for pair in itertools.pairwise(ast.parse(inspect.getsource(robot_parameters)).body):
        match pair:
            case ast.Assign([ast.Name(name)]), ast.Expr(ast.Constant(str(text))):
                value = getattr(robot_parameters, name)
                for parameter in value.values() if isinstance(value, dict) else [value]:
                    found[parameter] = text
    return found
