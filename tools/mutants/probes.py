# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A pytest plugin that records the statements that each passing test reaches, and its CPU time.

A probe is compiled in before each statement. SlipCover does not tell tests apart, and tracing
every line would make the simulations several times slower. Child processes are not observed.
"""

from __future__ import annotations

import ast
import json
import os
import sys
import time
from collections import defaultdict
from collections.abc import Generator, Sequence
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from pathlib import Path
from types import CodeType, ModuleType

import pytest

from .statements import COMPILED, areas, statements

_BEGAN = pytest.StashKey[float]()
_reached: set[int] = set()
_shared: defaultdict[Path, set[int]] = defaultdict(set)
"""What a file reaches on import and in fixtures, which may serve all of its later tests."""


class _Probes(ast.NodeTransformer):
    def __init__(self, tree: ast.Module, file: str) -> None:
        self._keys: dict[ast.AST, int] = {
            one.node: one.key for one in statements(tree, file) if one.is_probed
        }

    def visit(self, node: ast.AST) -> ast.AST | list[ast.AST]:
        self.generic_visit(node)
        is_docstring = isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant)
        if node not in self._keys or is_docstring:
            return node
        call = ast.Call(ast.Name('_probe', ast.Load()), [ast.Constant(self._keys[node])], [])
        return [ast.copy_location(ast.Expr(call), node), node]


class _Loader(SourceFileLoader):
    def get_code(self, fullname: str) -> CodeType:
        tree = ast.parse(self.get_data(self.path))
        _Probes(tree, self.path.rpartition('/muster/')[2]).visit(tree)
        return compile(ast.fix_missing_locations(tree), self.path, 'exec', dont_inherit=True)

    def exec_module(self, module: ModuleType) -> None:
        vars(module)['_probe'] = _reached.add
        super().exec_module(module)


class _Finder:
    def find_spec(
        self, name: str, path: Sequence[str] | None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        spec = PathFinder.find_spec(name, path) if name.startswith('muster.') else None
        if spec and spec.origin and spec.origin.rpartition('/muster/')[2].startswith(areas()):
            spec.loader = _Loader(name, spec.origin)
            return spec
        return None


sys.meta_path.insert(0, _Finder())


def pytest_configure() -> None:
    from muster.core import kernel

    runs_compiled = kernel.runs_compiled

    def probed() -> bool:
        if is_compiled := runs_compiled():
            _reached.add(COMPILED)
        return is_compiled

    kernel.runs_compiled = probed


@pytest.hookimpl(wrapper=True)
def pytest_make_collect_report(collector: pytest.Collector) -> Generator[None, object, object]:
    _reached.clear()
    report = yield
    _shared[collector.path] |= _reached
    return report


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item: pytest.Item) -> None:
    _reached.clear()
    item.stash[_BEGAN] = time.process_time()


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call(item: pytest.Item) -> Generator[None, None, None]:
    _shared[item.path] |= _reached
    yield
    took_s = time.process_time() - item.stash[_BEGAN]
    with Path(os.environ['MUTANT_SURVEY']).open('a', encoding='utf-8') as survey:
        print(
            json.dumps([item.nodeid, took_s, sorted(_reached | _shared[item.path])]), file=survey
        )
