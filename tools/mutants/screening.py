# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds a test that catches each drawn mutant, with little CPU time.

Each mutant first meets the nearest tests that reach it. The survivors are then planted together
for all tests, because the survey misses warm caches and direct uses of kernels and constants. A
failure is traced to single mutants by bisection. A mutant counts as caught only if a test fails
with it alone, and passes without it.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import partial

from .mutant import Edit
from .survey import Survey
from .workspace import Workspace

ROUNDS, ALONE_S = 3, 8.0
"""The number of test files that each mutant meets alone, and the seconds that each may take."""
FILE_S = 0.3
"""[s] for importing one test file."""
START_S, COMPILE_S, SLOWDOWN = 12.0, 120.0, 5.0
"""The CPU time of a run is limited to its start, compilation, and a multiple of its tests."""
KERNELS = 'core/floor/kernels/'


class Screening:
    def __init__(self, workspace: Workspace, survey: Survey, edits: Sequence[Edit]) -> None:
        self._workspace, self._survey = workspace, survey
        self._untried = {edit: survey.reaching(edit) for edit in edits}
        """For each mutant that has survived so far, the tests that it has yet to meet."""

    def alone(self, rounds: int = ROUNDS) -> Iterator[tuple[Edit, str]]:
        """The mutants that their nearest test files catch, each with the test that fails."""
        survey = self._survey
        for edit in list(self._untried) * rounds:
            untried = self._untried.get(edit, set())
            skipped = survey.compiling if edit.file.startswith(KERNELS) else set()
            files = (x for x in survey.by_file(untried - skipped) if survey.cost_s(x) <= ALONE_S)
            tests = max(files, key=partial(survey.nearness, edit.file), default=[])
            untried.difference_update(tests)
            if tests and (failed := self._first_failure([edit], tests)):
                del self._untried[edit]
                yield edit, failed

    def together(self) -> Iterator[tuple[Edit, str]]:
        """The same for all tests. Those with compiled kernels come last, because each
        set of mutants in kernels has to be compiled."""
        untried, survey = self._untried, self._survey
        plain = survey.seconds.keys() - survey.compiling
        for tests in (*survey.by_file(plain), *survey.by_file(survey.compiling)):
            while tests and untried and (failed := self._first_failure(list(untried), tests)):
                culprit = self._culprit(list(untried), failed)
                if culprit is not None:
                    del untried[culprit]
                    yield culprit, failed
                tests = tests[tests.index(failed) + (culprit is None) :]

    def passes(self, tests: list[str]) -> bool:
        """Whether some tests pass without any mutant."""
        return not self._first_failure([], tests)

    def _culprit(self, suspects: list[Edit], test: str) -> Edit | None:
        in_kernels = [edit for edit in suspects if edit.file.startswith(KERNELS)]
        others = [edit for edit in suspects if edit not in in_kernels]
        if in_kernels and others:
            suspects = others if self._first_failure(others, [test]) else in_kernels
        while len(suspects) > 1:
            half = len(suspects) // 2
            is_first = self._first_failure(suspects[:half], [test])
            suspects = suspects[:half] if is_first else suspects[half:]
        return suspects[0] if self._first_failure(suspects, [test]) else None

    def _first_failure(self, edits: list[Edit], tests: list[str]) -> str:
        survey = self._survey
        cpu_s = START_S + SLOWDOWN * (
            survey.cost_s(tests) + FILE_S * len(survey.by_file({*tests}))
        )
        cpu_s += 0.0 if survey.compiling.isdisjoint(tests) else COMPILE_S
        return self._workspace.first_failure(edits, tests, cpu_s)
