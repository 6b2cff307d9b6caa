# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps the names of a process's nodes when its command line renames them.

`Node(name=...)` of a launch file would give all nodes of a robot one name, but tools and parameter
files find them by their own. The new name still addresses them in remappings and parameter keys.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace

from muster.ros.base.settings import Setting

RENAME = re.compile(r'(?:(\w+):)?__(?:node|name):=(\w+)')
REMAP = ('-r', '--remap')
ALL = '*'


def without_renames(
    command_line: Sequence[str], nodes: Collection[str]
) -> tuple[list[str], dict[str, str]]:
    """Return the command line without its rules that rename these nodes, and the node that each
    new name stands for, or `ALL`."""
    kept: list[str] = []
    aliases: dict[str, str] = {}
    for word in command_line:
        rule = RENAME.fullmatch(word)
        if rule is None or rule[1] not in (None, *nodes):
            kept.append(word)
            continue
        aliases[rule[2]] = rule[1] or ALL
        if kept[-1] in REMAP:
            kept.pop()
    for index, word in enumerate(kept):
        alias, _, rest = word.partition(':')
        if alias in aliases and kept[index - 1] in REMAP and not rest.startswith('='):
            kept[index] = rest if aliases[alias] == ALL else f'{aliases[alias]}:{rest}'
    return kept, aliases


def for_own_names(setting: Setting, aliases: Mapping[str, str]) -> Setting:
    """Return a setting whose key names the nodes that its new name stands for."""
    namespace, slash, node = setting.key.rpartition('/')
    return replace(setting, key=namespace + slash + aliases[node]) if node in aliases else setting
