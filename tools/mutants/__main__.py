# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`make mutants`: does a test notice every fault?"""

from __future__ import annotations

import argparse
import os
import sys
from concurrent.futures import ThreadPoolExecutor

from . import table
from .catalogue import MUTANTS
from .trial import Verdict, control, try_out


def main() -> int:
    options = argparse.ArgumentParser(prog='mutants', description=__doc__)
    options.add_argument('--jobs', type=int, default=len(os.sched_getaffinity(0)))
    options.add_argument(
        '--only',
        nargs='+',
        default=[''],
        help='mutants whose name or file holds one of these texts',
    )
    options.add_argument('--write', action='store_true', help='update their rows in the manual')
    given = options.parse_args()
    chosen = [one for one in MUTANTS if any(x in one.name or x in one.file for x in given.only)]
    if not chosen:
        print(f'no mutant matches {", ".join(given.only)}', file=sys.stderr)
        return 2
    known = table.killers_in(table.PAGE.read_text(encoding='utf-8'))
    with ThreadPoolExecutor(given.jobs) as pool:
        verdicts = []
        for verdict in pool.map(try_out, chosen, (known.get(x.name, '') for x in chosen)):
            verdicts.append(verdict)
            print(_line(verdict, len(verdicts), len(chosen)), flush=True)
    flaw = control({verdict.evidence for verdict in verdicts})
    if flaw:
        print(flaw, file=sys.stderr)
        return 1
    noticed = sum(verdict.is_noticed for verdict in verdicts)
    print(f'{noticed} of {len(verdicts)} mutants noticed')
    if noticed < len(verdicts):
        return 1
    if given.write:
        table.write(verdicts)
    return 0


def _line(verdict: Verdict, number: int, total: int) -> str:
    detail = verdict.killers[0] if verdict.killers else verdict.remark
    return (
        f'[{number}/{total}] {verdict.fate.value:8} {verdict.took_s:5.1f} s  '
        f'{verdict.mutant.name}  {detail}'
    )


if __name__ == '__main__':
    sys.exit(main())
