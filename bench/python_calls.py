# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The Python calls of five coordinators for an idle second and for an award, beside their budgets.

The counts need no clock, so they show a change that is smaller than the noise of a timing. A count
over its budget is a reason to run awards.py, and no reason to inline a function.
"""

from __future__ import annotations

import sys
from collections.abc import Callable
from pathlib import Path
from types import FrameType

from harness import Report, parser, publish

import muster
from muster.core.allocation.search import warm

sys.path.append(str(Path(__file__).parents[1] / 'tests'))
from core.coordinator import metered_team

SOURCE = str(Path(muster.__file__).parent)
INLINED = ('<listcomp>', '<setcomp>', '<dictcomp>')
"""These are calls only before Python 3.12."""
BUDGETS = {  # Each lies about a tenth above its count.
    'calls_per_idle_second': (metered_team.four_idle_seconds, 18_300),
    'calls_per_single_award': (metered_team.single_requests, 6_100),
    'calls_per_award_in_burst': (metered_team.bursts, 1_230),
    'calls_per_award_in_slow_burst': (metered_team.bursts_request_by_request, 1_700),
}


def calls_of(work: Callable[[metered_team.MeteredTeam], None]) -> float:
    """Count the calls of muster's functions and the steps of its generators, per award or, if
    there is none, per second."""
    team, calls = metered_team.MeteredTeam(), 0

    def count(frame: FrameType, event: str, _: object) -> None:
        nonlocal calls
        if event == 'call':
            code = frame.f_code
            calls += code.co_filename.startswith(SOURCE) and code.co_name not in INLINED

    began = team.now
    sys.setprofile(count)
    try:
        counts = team.meter(work)
    finally:
        sys.setprofile(None)
    return calls / (counts['task_awarded'] or team.now - began)


def main() -> int:
    options = parser(__doc__).parse_args()
    report = Report('python_calls', 'Python calls of five robots', ('figure', 'count', 'budget'))
    if not warm():
        report.notes.append('numba is not installed, so the counts include the kernels.')
    for name, (work, budget) in BUDGETS.items():
        report.figures[name] = calls = calls_of(work)
        report.row(name, f'{calls:.0f}', f'{budget}{", EXCEEDED" if calls > budget else ""}')
    publish(report, options.json)
    return 0


if __name__ == '__main__':
    sys.exit(main())
