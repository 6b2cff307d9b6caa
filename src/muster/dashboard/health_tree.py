# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How a robot is, drawn for people from what it says on /diagnostics."""

from __future__ import annotations

from collections.abc import Mapping

from rich.console import RenderableType
from rich.text import Text
from rich.tree import Tree

FAULT = 'FAULT: '


def health_tree(robot: str, message: str, values: Mapping[str, str]) -> RenderableType:
    """The fault tree, in which each finding says whether it is a fault, also without colour.

    Parameters
    ----------
    values : what was found, by the way through the tree: `limp/about_to_fail/battery_hot`.
    """
    root = Tree(Text(f'{robot} is {message}', style='bold'))
    branches: dict[str, Tree] = {'': root}
    for path, found in values.items():
        above, _, name = path.rpartition('/')
        if above not in branches:
            branches[above] = root.add(above.replace('_', ' '))
        is_fault = found.startswith(FAULT)
        label = Text(f'{name}: {found}', style='bold red' if is_fault else 'dim')
        branches[path] = branches[above].add(label)
    return root
