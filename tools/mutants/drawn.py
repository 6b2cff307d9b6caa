# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`make mutants-drawn`: the share of randomly drawn mutants that the quick tests catch."""

from __future__ import annotations

import argparse
import difflib
import itertools
import math
import os
import sys
import tempfile
from pathlib import Path

from .mutant import Edit
from .operators import draw
from .screening import Screening
from .statements import CHOSEN, files_in
from .survey import Survey
from .trial import ROOT
from .workspace import Workspace

SURVEY_S = 7200.0


def main() -> int:
    options = argparse.ArgumentParser(prog='mutants.drawn', description=__doc__)
    options.add_argument('tests', nargs='*', default=['tests'], help='files and folders to survey')
    options.add_argument('--seed', type=int, default=1)
    options.add_argument('--count', type=int, default=100)
    options.add_argument(
        '--checkout', type=Path, default=ROOT, help='whose source and tests count'
    )
    options.add_argument(
        '--survey', type=Path, help='keep the survey in this file, or reuse the one that is there'
    )
    options.add_argument(
        '--longest-s', type=float, default=math.inf, help='leave out tests that take more CPU time'
    )
    options.add_argument(
        '--area',
        action='append',
        default=[],
        help='draw from this file or folder below src/muster; may be repeated',
    )
    given = options.parse_args()
    os.environ[CHOSEN] = ' '.join(given.area)
    if not files_in(given.checkout / 'src' / 'muster'):
        options.error(f'no source file below src/muster begins with {" or ".join(given.area)}')
    if given.count < 1:
        options.error(f'--count is {given.count}, but must be at least 1')
    os.environ.update(OMP_NUM_THREADS='1', OPENBLAS_NUM_THREADS='1')
    with tempfile.TemporaryDirectory() as folder:
        workspace = Workspace(given.checkout, Path(folder))
        record = (given.survey or Path(folder) / 'survey.jsonl').resolve()
        if not record.exists():
            print('Finding out which lines each test reaches.', flush=True)
            arguments = ['-p', 'mutants.probes', *given.tests]
            workspace.run(arguments, {'MUTANT_SURVEY': str(record)}, SURVEY_S)
        if not record.exists():
            return _abort('No test has passed.', workspace)
        edits = draw(workspace.source, given.count, given.seed)
        return _measure(workspace, Survey(workspace.source, record, given.longest_s), edits)


def _measure(workspace: Workspace, survey: Survey, edits: list[Edit]) -> int:
    screening, caught = Screening(workspace, survey, edits), {}
    for edit, test in itertools.chain(screening.alone(), screening.together()):
        caught[edit] = test
        print(f'caught    {edit.file}:{edit.line}  {test}', flush=True)
    for edit in (one for one in edits if one not in caught):
        print(f'survived  {edit.file}:{edit.line}  {len(survey.reaching(edit))} tests reach it')
        text = workspace.original(edit.file)
        lines = difflib.unified_diff(text.splitlines(), edit.applied_to(text).splitlines(), n=0)
        print(*(f'    {line[0]} {line[1:].strip()}' for line in list(lines)[3:]), sep='\n')
    if caught and not screening.passes(sorted({*caught.values()})):
        return _abort('A test fails without any mutant, so the result is void.', workspace)
    print(f'{len(caught)} of {len(edits)} mutants caught')
    return 0


def _abort(reason: str, workspace: Workspace) -> int:
    print((workspace.root / 'output.txt').read_text(), reason, sep='\n', file=sys.stderr)
    return 1


if __name__ == '__main__':
    sys.exit(main())
