# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The core decides and does nothing else: no clock, file, thread, socket or chance of its own."""

from __future__ import annotations

import ast
import functools
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import muster.core

ROOT = Path(__file__).parents[2]
CORE = Path(muster.core.__file__).parent
PURE = (
    'core/**/*.py',
    'models/selection/*.py',
    *(f'extensions/{x}/rules/*.py' for x in ('demand', 'learning', 'rollout', 'vehicles')),
)
MODULES = sorted(path for pattern in PURE for path in CORE.parent.glob(pattern))

ALLOWED = {
    '__future__',
    'abc',
    'bisect',
    'cmath',
    'collections',
    'contextlib',
    'contextvars',
    'dataclasses',
    'enum',
    'fnmatch',
    'functools',
    'graphlib',
    'hashlib',
    'heapq',
    'hmac',
    'itertools',
    'json',
    'math',
    'msgspec',
    'muster',
    'numba',
    'numpy',
    'operator',
    'random',
    're',
    'scipy',
    'statistics',
    'struct',
    'types',
    'typing',
    'zlib',
}
FORBIDDEN_CALLS = {
    'open',
    'print',
    'input',
    'exec',
    'eval',
    'breakpoint',
    '__import__',
    'id',
    'hash',
}


def name_of(path: Path) -> str:
    return str(path.relative_to(CORE.parent))


@functools.cache
def parse(path: Path) -> ast.Module:
    return ast.parse(path.read_text(), str(path))


@functools.cache
def nodes(path: Path) -> tuple[ast.AST, ...]:
    return tuple(ast.walk(parse(path)))


def imports(path: Path) -> Iterator[str]:
    for node in nodes(path):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            yield node.module or ''


def test_there_is_a_core_to_look_at() -> None:
    assert len(MODULES) > 20


def offences(is_forbidden) -> list[str]:
    """The file and line of each syntax node that breaks a rule."""
    return [
        f'{name_of(path)}:{node.lineno}'
        for path in MODULES
        for node in nodes(path)
        if is_forbidden(node)
    ]


def test_a_module_imports_nothing_that_touches_the_world() -> None:
    found = ((name_of(path), name) for path in MODULES for name in imports(path))
    assert [one for one in found if one[1].partition('.')[0] not in ALLOWED] == []


def test_a_module_calls_nothing_that_touches_the_world() -> None:
    def is_forbidden(node):
        return isinstance(node, ast.Call) and getattr(node.func, 'id', '') in FORBIDDEN_CALLS

    assert offences(is_forbidden) == []


def test_chance_comes_from_a_generator_that_was_handed_in() -> None:
    def is_forbidden(node):
        match node:
            case ast.Attribute(value=ast.Name('random'), attr=name):
                return name != 'Random'
            case ast.Call(func=ast.Attribute(ast.Name('random'))) | ast.ImportFrom('random'):
                return True
        return False

    assert offences(is_forbidden) == []


def test_a_module_says_why_it_exists() -> None:
    for path in MODULES:
        if path.name != '__init__.py' or parse(path).body:
            docstring = ast.get_docstring(parse(path)) or ''
            assert docstring.strip().endswith(('.', ':', '?', ')')), name_of(path)


def test_a_module_keeps_no_state_of_its_own() -> None:
    """Two coordinators in one process must not know of each other."""
    assert offences(lambda node: isinstance(node, ast.Global)) == []


def test_the_core_can_be_imported_without_the_rest() -> None:
    """Neither ROS nor the runtime comes along, whatever the import rules miss."""
    program = (
        'import sys, muster.core.coordinator.machine\n'
        'heavy = {"rclpy", "muster_msgs", "muster_sim", "yaml", "click", "pybullet"}\n'
        'ours = {"muster.ros", "muster.runtime", "muster.cli", "muster.simulation"}\n'
        'print(sorted((heavy | ours) & set(sys.modules)))\n'
    )
    done = subprocess.run(
        [sys.executable, '-c', program], capture_output=True, text=True, check=True
    )
    assert done.stdout.strip() == '[]'


def package_of(parts) -> str:
    """A service's stored types lie below the ledger. Its interface is a layer of the coordinator,
    whose order import-linter checks."""
    if parts[0] != 'services':
        return parts[0]
    return f'types of {parts[1]}' if 'types' in parts[2:3] else 'coordinator'


def test_no_package_of_the_core_depends_on_itself_through_others() -> None:
    edges: dict[str, set[str]] = {}
    for path in CORE.rglob('*.py'):
        package = package_of(path.relative_to(CORE).parts)
        for name in imports(path):
            parts = name.split('.')
            is_of_core = parts[:2] == ['muster', 'core'] and len(parts) > 2
            if is_of_core and package_of(parts[2:]) != package:
                edges.setdefault(package, set()).add(package_of(parts[2:]))

    def reaches(start: str, goal: str, seen: frozenset[str] = frozenset()) -> bool:
        return any(
            one == goal or (one not in seen and reaches(one, goal, seen | {one}))
            for one in edges.get(start, set())
        )

    assert edges['coordinator'] >= {'raft', 'ledger', 'allocation', 'membership'}
    assert [package for package in edges if reaches(package, package)] == []


def test_the_import_rules_hold() -> None:
    tool = Path(sys.executable).parent / 'lint-imports'
    done = subprocess.run(
        [str(tool), '--config', 'pyproject.toml', '--no-cache'],
        cwd=ROOT,
        capture_output=True,
        text=True,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    assert '0 broken' in done.stdout
