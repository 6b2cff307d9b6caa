# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells which tests reach a line of the source, from what the plugin `probes` has recorded."""

from __future__ import annotations

import ast
import json
import math
from collections import defaultdict
from pathlib import Path

from .mutant import Edit
from .statements import COMPILED, Statement, files_in, statements


class Survey:
    def __init__(self, source: Path, record: Path, longest_s: float = math.inf) -> None:
        self.seconds: dict[str, float] = {}
        """The CPU time of each test that has passed within the limit."""
        self._tests: defaultdict[int, set[str]] = defaultdict(set)
        for line in record.read_text(encoding='utf-8').splitlines():
            test, seconds, keys = json.loads(line)
            if seconds <= longest_s:
                self.seconds[test] = seconds
                for key in keys:
                    self._tests[key].add(test)
        self.compiling = self._tests[COMPILED]
        """The tests that run compiled kernels."""
        self._statements = {
            file: list(statements(ast.parse((source / file).read_bytes()), file))
            for file in files_in(source)
        }
        self._users: defaultdict[str, list[Statement]] = defaultdict(list)
        for statement in (one for own in self._statements.values() for one in own):
            for name in statement.uses:
                self._users[name].append(statement)

    def reaching(self, edit: Edit) -> set[str]:
        """A test reaches a constant, a default or a kernel if it reaches code that names it. If
        there is no such test, those that reach anything in its file count."""
        own = self._statements[edit.file]
        found = [one for one in own if one.node.lineno <= edit.line <= (one.node.end_lineno or 0)]
        if found and found[-1].is_probed:
            return set(self._tests[found[-1].key])
        left, seen = found[-1:], set()
        while left:
            statement = left.pop()
            if statement.key not in seen and not statement.is_probed:
                left += (user for name in statement.defines for user in self._users[name])
            seen.add(statement.key)
        tests = {test for key in seen for test in self._tests[key]}
        return tests or {test for one in own for test in self._tests[one.key]}

    def by_file(self, tests: set[str]) -> list[list[str]]:
        """Some tests by their files, cheapest first. Within a file they keep their order."""
        files = defaultdict(list)
        for test in filter(tests.__contains__, self.seconds):
            files[test.partition('::')[0]].append(test)
        return sorted(files.values(), key=self.cost_s)

    def nearness(self, file: str, tests: list[str]) -> float:
        """How many statements of a source file some tests reach, discounted for their cost."""
        reached = sum(not self._tests[x.key].isdisjoint(tests) for x in self._statements[file])
        return reached / (1.0 + self.cost_s(tests) / 5)

    def cost_s(self, tests: list[str]) -> float:
        return sum(map(self.seconds.__getitem__, tests))
