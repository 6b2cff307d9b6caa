# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Starts ROS for one of a robot's processes, and checks what its command line has asked for."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from itertools import pairwise

import rclpy
from rclpy.logging import get_logger
from rclpy.node import Node
from rclpy.signals import SignalHandlerOptions
from rclpy.utilities import get_default_context, remove_ros_args

from muster.core.types import ConfigurationError
from muster.ros.base.parameters import SETTINGS
from muster.ros.base.renaming import for_own_names, without_renames
from muster.ros.base.robot_parameters import BY_NODE, HARMLESS
from muster.ros.base.settings import SIM_TIME, chosen, read_settings, review
from muster.runtime.paths import user_path


def own_arguments(command_line: Sequence[str]) -> list[str]:
    """Return the arguments that are not for ROS; ConfigurationError if the others are wrong."""
    try:
        return list(remove_ros_args(_with_resolved_files(command_line))[1:])
    except RuntimeError as error:  # all that rclpy raises here
        raise ConfigurationError(f'--ros-args: {error}') from error


def start_ros(command_line: Sequence[str], nodes: Collection[str] = (), robot: str = '') -> None:
    """Initialise rclpy. `declare` then takes its values from this command line.

    Parameters
    ----------
    nodes : those of `robot` that keep their names, whatever the command line says.
    """
    words, aliases = _with_resolved_files(command_line), dict[str, str]()
    if nodes:
        words, aliases = without_renames(words, nodes)
    given = read_settings(words)
    settings = SETTINGS[get_default_context()] = [for_own_names(one, aliases) for one in given]
    namespace = next((x.partition('__ns:=')[2] for x in words if '__ns:=' in x), f'/{robot}')
    for node in nodes:
        clock = chosen(settings, f'{namespace}/{node}', SIM_TIME)
        if clock is not None and clock not in given:  # rclpy reads this one itself.
            words += ['--ros-args', '-p', f'{SIM_TIME}:={clock.value}']
    rclpy.init(args=words, signal_handler_options=SignalHandlerOptions.NO)
    if aliases:
        get_logger(robot).warning(
            f'the nodes {" and ".join(nodes)} keep their names, by which tools find them. '
            f'Parameters and remappings for {" and ".join(aliases)} apply to them'
        )


def check_settings(node: Node, others: Collection[str] = ()) -> str:
    """Log each setting that none of the robot's nodes takes. Return those that resemble a safety
    setting, as the reason for which the robot must not work; empty if there is none.

    Parameters
    ----------
    others : the team's other members.
    """
    nodes = {name: {x.name: x not in HARMLESS for x in own} for name, own in BY_NODE.items()}
    harmless, unsafe = review(SETTINGS[node.context], node.get_namespace(), nodes, others)
    for line in (*harmless, *unsafe):
        node.get_logger().warning(line)
    return f'a safety setting is not applied: {"; ".join(unsafe)}, and restart' if unsafe else ''


def _with_resolved_files(command_line: Sequence[str]) -> list[str]:
    return [
        str(user_path(word)) if before == '--params-file' else word
        for before, word in pairwise(('', *command_line))
    ]
