# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads the ROS parameters of a command line, and decides which node each one is for.

ROS drops a parameter in silence if its key lacks the node's namespace, or its name is misspelt.
Here a key may leave out the namespace, and `review` names whatever no node takes. Values are kept
as text, so that the parameter's own type decides how they are read.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import pairwise
from pathlib import Path

import yaml

from muster.core.types import ConfigurationError
from muster.ros.base.near_miss import near_miss

SECTION = 'ros__parameters'
SIM_TIME = 'use_sim_time'
OF_ROS = re.compile(r'start_type_description_service|qos_overrides\..*')
"""rclpy reads these itself, as it does `SIM_TIME`."""
COMMON = {
    *('map_frame', 'transform_timeout_s', 'motion_timeout_s', 'max_speed', 'max_turn_rate'),
    *('hardware_ids', 'obstacle_min_height_m', 'obstacle_max_height_m'),
}
"""Parameters whose like other packages have, such as `transform_timeout` of a localiser."""


@dataclass(frozen=True)
class Setting:
    """One value of a parameter file, or of `-p`."""

    key: str
    """Names the nodes that it is for, as in `/**/skills`."""
    name: str
    value: str | tuple[str, ...]
    source: str
    position: int
    """Of its source on the command line."""

    def is_exactly_for(self, node: str) -> bool:
        """Tell whether ROS itself gives it to the node of this full name."""
        wildcards = {'**': r'(/\w+)*', '*': r'/\w+'}
        parts = (wildcards.get(one, f'/{re.escape(one)}') for one in self._parts)
        return re.fullmatch(''.join(parts), node) is not None

    def is_for(self, node: str) -> bool:
        """The same, but the key may lack the outer namespaces, or name only the robot."""
        parts = node.split('/')
        tails = ['/' + '/'.join(parts[start:]) for start in range(1, len(parts))]
        of_robot = [tail.rpartition('/')[0] for tail in tails[:-1]]
        return any(map(self.is_exactly_for, (*tails, *of_robot)))

    @property
    def _parts(self) -> list[str]:
        return [one for one in self.key.split('/') if one]

    def rank(self, node: str) -> tuple[int, int, bool]:
        """A later source wins, and within a file the key that names the node more closely."""
        named = sum('*' not in one for one in self._parts)
        return self.position, named, self.is_exactly_for(node)


def ros_arguments(command_line: Sequence[str]) -> list[str]:
    """Return the words from each `--ros-args` up to its `--`."""
    found, is_of_ros = [], False
    for word in command_line:
        is_of_ros = word == '--ros-args' or (is_of_ros and word != '--')
        found += [word] if is_of_ros else []
    return found


def read_settings(command_line: Sequence[str]) -> tuple[Setting, ...]:
    """Return the settings of a command line that ROS has accepted."""
    found: list[Setting] = []
    for position, (word, following) in enumerate(pairwise(ros_arguments(command_line))):
        try:
            if word == '--params-file':
                with Path(following).open('rb') as file:
                    values = [x for one in yaml.compose_all(file) for x in _values(one, ())]
                for path, value in values:
                    split = path.index(SECTION) if SECTION in path else 0
                    key, name = '/'.join(path[:split]), '.'.join(path[split + 1 :])
                    found.append(Setting(key, name, value, following, position))
            elif word in ('-p', '--param'):
                target, _, text = following.partition(':=')
                key, _, name = target.rpartition(':')
                for _, value in _values(yaml.compose(text), ()):
                    found.append(Setting(key or '/**', name, value, word, position))
        except (OSError, yaml.YAMLError) as error:
            raise ConfigurationError(f'{word} {following}: {error}') from error
    return tuple(found)


def _values(
    node: yaml.Node | None, path: tuple[str, ...]
) -> Iterator[tuple[tuple[str, ...], str | tuple[str, ...]]]:
    """A key may occur twice, as it may for ROS."""
    if isinstance(node, yaml.MappingNode):
        for key, value in node.value:
            yield from _values(value, (*path, str(key.value)))
    elif isinstance(node, yaml.SequenceNode):
        yield path, tuple(str(one.value) for one in node.value)
    else:
        yield path, node.value if node is not None else ''


def chosen(settings: Sequence[Setting], node: str, name: str) -> Setting | None:
    """Return the setting that decides a parameter of the node with this full name."""
    fitting = [one for one in settings if one.name == name and one.is_for(node)]
    return max(reversed(fitting), key=lambda one: one.rank(node), default=None)


def review(
    settings: Sequence[Setting],
    namespace: str,
    nodes: Mapping[str, Mapping[str, bool]],
    others: Collection[str] = (),
) -> tuple[list[str], list[str]]:
    """Describe the settings that no node of a robot takes: the harmless ones, and those that
    resemble a safety setting.

    Parameters
    ----------
    namespace : the robot's.
    nodes : the parameters of each of its nodes, and whether safety depends on them.
    others : the other members, whose settings may be in the same file.
    """
    owners = {name: node for node, names in nodes.items() for name in names}
    harmless: list[str] = []
    unsafe: list[str] = []
    strangers: dict[str, list[str]] = {}
    for one in settings:
        reached = [node for node in nodes if one.is_for(f'{namespace}/{node}')]
        if any(one.name in nodes[node] for node in reached) or OF_ROS.fullmatch(one.name):
            continue
        if not reached and set(one.key.split('/')).intersection(others):
            continue
        said = f'{one.source}: no node takes {one.name} under the key {one.key}'
        if one.name == SIM_TIME and reached:
            if not any(one.is_exactly_for(f'{namespace}/{node}') for node in reached):
                harmless.append(f'{said}; set it for all nodes, under /**')
            continue
        is_ours = _names_a_node(one, nodes)
        meant = _meant(one.name, owners, is_ours, is_shared=bool(reached))
        if not meant:
            strangers.setdefault(f'{one.source}, key {one.key}', []).append(one.name)
            continue
        node = owners[meant]
        own = chosen(settings, f'{namespace}/{node}', meant)
        is_in_force = own is not None and own.value == one.value
        is_unsafe = nodes[node][meant] and (is_ours or bool(reached)) and not is_in_force
        advice = f'if it is meant for muster, write {meant} under /**/{node}'
        (unsafe if is_unsafe else harmless).append(f'{said}; {advice}')
    for where, names in strangers.items():
        more = f' and {len(names) - 5} more' if len(names) > 5 else ''
        harmless.append(f'{where}: no node of muster takes {", ".join(names[:5])}{more}')
    return harmless, unsafe


def _names_a_node(setting: Setting, nodes: Collection[str]) -> bool:
    """Whether a key names one of muster's nodes, perhaps misspelt. A further word, as in
    `arm_coordinator`, makes it the name of another node."""
    name = setting.key.rpartition('/')[2].removesuffix('_node')
    if name in ('muster', 'muster_robot') or setting.name.partition('.')[0] in nodes:
        return True
    return '_' not in name and bool(near_miss(name, nodes))


def _meant(name: str, known: Collection[str], is_ours: bool, is_shared: bool) -> str:
    """Return the parameter of muster that a name stands for; empty if it is another package's.

    Parameters
    ----------
    is_ours, is_shared : its key names a node of muster, or reaches other nodes too.
    """
    if name in known:
        return name
    if is_ours:
        return near_miss(name, known) or near_miss(name.split('.')[-1], known)
    return near_miss(name, set(known) - COMMON, cutoff=0.9) if is_shared else ''
