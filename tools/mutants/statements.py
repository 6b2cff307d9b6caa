# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The code that mutants are drawn from, as statements whose keys survive edits elsewhere."""

from __future__ import annotations

import ast
import os
import zlib
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

AREAS = (
    'core/floor/',
    'core/progress/',
    'core/queues.py',
    'core/services/vehicles/',
    'execution/',
    'extensions/vehicles/rules/',
    'runtime/backup/',
)
CHOSEN = 'MUTANT_AREAS'
"""The environment variable that names other areas, also to the processes that run the tests."""
COMPILED = -1
"""In place of a key: a test has run a compiled kernel."""


@dataclass(frozen=True)
class Statement:
    node: ast.stmt
    key: int
    is_probed: bool
    """False for what runs on import, and for kernels, which numba must be able to compile."""
    defines: frozenset[str]
    """The names through which other code depends on a statement that is not probed."""

    @property
    def uses(self) -> set[str]:
        """The names in the statement itself, without those in the statements that it contains."""
        parts = (one for one in ast.iter_child_nodes(self.node) if not isinstance(one, ast.stmt))
        return {
            one.id if isinstance(one, ast.Name) else one.attr
            for part in parts
            for one in ast.walk(part)
            if isinstance(one, ast.Name | ast.Attribute)
        }


def areas() -> tuple[str, ...]:
    """The beginnings of the paths below `src/muster` that mutants are drawn from."""
    return tuple(os.environ.get(CHOSEN, '').split()) or AREAS


def files_in(source: Path) -> list[str]:
    names = (path.relative_to(source).as_posix() for path in source.rglob('*.py'))
    return sorted(name for name in names if name.startswith(areas()))


def statements(
    parent: ast.AST, scope: str, owner: str = '', runs: bool = False
) -> Iterator[Statement]:
    """All statements below `parent`, outer ones first. For a module, `scope` is its file."""
    for number, node in enumerate(ast.iter_child_nodes(parent)):
        name = getattr(node, 'name', None) or ''
        path = f'{scope}/{name or number}'
        if isinstance(node, ast.stmt):
            defines = frozenset({owner, name, *_assigned(node)} - {''})
            if not isinstance(parent, ast.Module | ast.ClassDef):
                defines = frozenset({owner})
            yield Statement(node, zlib.crc32(path.encode()), runs, defines)
        if isinstance(node, ast.FunctionDef):
            is_kernel = any(
                ast.unparse(one) in ('kernel', 'inlined') for one in node.decorator_list
            )
            yield from statements(node, path, name, not is_kernel)
        elif not isinstance(node, ast.expr):
            yield from statements(node, path, name or owner, runs)


def _assigned(node: ast.stmt) -> Iterator[str]:
    if isinstance(node, ast.Assign | ast.AnnAssign):
        for one in ast.walk(node):
            if isinstance(one, ast.Name) and isinstance(one.ctx, ast.Store):
                yield one.id
