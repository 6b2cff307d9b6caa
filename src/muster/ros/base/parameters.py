# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Parameters declared with description and range. A change takes effect, or is refused."""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any
from weakref import WeakKeyDictionary

from rcl_interfaces.msg import FloatingPointRange, ParameterDescriptor, SetParametersResult
from rclpy.context import Context
from rclpy.exceptions import ParameterException
from rclpy.node import Node
from rclpy.parameter import Parameter

from muster.core.types import ConfigurationError
from muster.ros.base.settings import Setting, chosen

TRUTHS = {
    **dict.fromkeys(('true', 'yes', 'y', 'on', '1'), True),
    **dict.fromkeys(('false', 'no', 'n', 'off', '0'), False),
}
SETTINGS: WeakKeyDictionary[Context, Sequence[Setting]] = WeakKeyDictionary()
"""Of the command line with which a robot's process has started ROS."""


@dataclass(frozen=True)
class Number:
    """A parameter in physical units."""

    name: str
    default: float
    least: float
    most: float
    description: str
    """Unit first."""
    fixed_while: tuple[str, ...] = ()
    """The lifecycle states in which the node would not notice a change."""

    def read(self, given: Any) -> float:
        try:
            value = math.nan if isinstance(given, bool) else float(given)
        except (TypeError, ValueError):
            value = math.nan
        if not self.least <= value <= self.most:
            raise ValueError(f'give a number from {self.least:g} to {self.most:g}')
        return value


@dataclass(frozen=True)
class Switch:
    """A parameter that is on or off; fixed once the node has started."""

    name: str
    default: bool
    description: str

    def read(self, given: Any) -> bool:
        if (value := TRUTHS.get(str(given).lower())) is None:
            raise ValueError('give true or false')
        return value


@dataclass(frozen=True)
class Text:
    """A parameter that is a text, or a list of texts; fixed once the node has started."""

    name: str
    default: str | tuple[str, ...]
    description: str

    def read(self, given: Any) -> str | list[str]:
        texts = [given] if isinstance(given, str) else [str(one) for one in given]
        # ROS cannot tell the type of an empty list.
        return ', '.join(texts) if isinstance(self.default, str) else texts or ['']


AUTOSTART = Switch('autostart', True, 'Configure and activate the node as soon as it is made.')


def declare(node: Node, *parameters: Number | Switch | Text) -> None:
    """Declare parameters.

    Raises
    ------
    ConfigurationError
        a value given at the start is of the wrong type or out of range.
    """
    for one in parameters:
        descriptor = ParameterDescriptor(description=one.description, read_only=True)
        if isinstance(one, Number):
            limits = FloatingPointRange(from_value=one.least, to_value=one.most)
            descriptor.floating_point_range, descriptor.read_only = [limits], False
        given = _given(node, one)
        try:
            node.declare_parameter(one.name, one.read(given), descriptor, ignore_override=True)
        except (ParameterException, TypeError, ValueError) as error:
            raise ConfigurationError(
                f'{node.get_fully_qualified_name()}: parameter {one.name}: '
                f'it cannot be {given!r}; {error}'
            ) from error
    numbers = {one.name: one for one in parameters if isinstance(one, Number)}

    def check(changes: list[Parameter[Any]]) -> SetParametersResult:
        state = getattr(node, 'state', '')
        reasons = (_refusal(numbers[x.name], x.value, state) for x in changes if x.name in numbers)
        reason = next(filter(None, reasons), '')
        return SetParametersResult(successful=not reason, reason=reason)

    node.add_on_set_parameters_callback(check)


def _given(node: Node, parameter: Number | Switch | Text) -> Any:
    if (settings := SETTINGS.get(node.context)) is not None:
        setting = chosen(settings, node.get_fully_qualified_name(), parameter.name)
        return parameter.default if setting is None else setting.value
    of_any_type = ParameterDescriptor(dynamic_typing=True)
    value = node.declare_parameter(parameter.name, None, of_any_type).value
    node.undeclare_parameter(parameter.name)
    return parameter.default if value is None else value


def _refusal(parameter: Number, value: Any, state: str) -> str:
    if state in parameter.fixed_while:
        return (
            f'{parameter.name} cannot change while the node is {state}: set it in the parameter '
            'file, and restart the robot'
        )
    try:
        parameter.read(value)
    except ValueError as error:
        return f'{parameter.name}: {error}'
    return ''


def number(node: Node, parameter: Number) -> float:
    """Its present value."""
    return float(node.get_parameter(parameter.name).value)


def switch(node: Node, parameter: Switch) -> bool:
    return bool(node.get_parameter(parameter.name).value)


def text(node: Node, parameter: Text) -> str:
    return str(node.get_parameter(parameter.name).value)


def texts(node: Node, parameter: Text) -> set[str]:
    """The entries of a list, without the empty one that stands for none."""
    return set(node.get_parameter(parameter.name).value) - {''}
