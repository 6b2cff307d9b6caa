# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks a JSON report of SlipCover against the floor of each area in pyproject.toml.

Each area has its own floor, so that a well-tested one cannot make up for another.
"""

from __future__ import annotations

import argparse
import json
import sys
from pathlib import Path

if sys.version_info >= (3, 11):
    import tomllib
else:
    import tomli as tomllib  # type: ignore[import-not-found, unused-ignore]


def main() -> int:
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument('report', type=Path)
    report = options.parse_args().report
    try:
        files = json.loads(report.read_text(encoding='utf-8'))['files']
    except (OSError, ValueError, KeyError) as error:
        print(f'{report} is no coverage report ({error}): run `make test`', file=sys.stderr)
        return 1
    project, status = tomllib.loads(Path('pyproject.toml').read_text(encoding='utf-8')), 0
    print(f'Lines and branches covered ({report} lists those that are not):')
    for name, area in project['tool']['coverage-floors'].items():
        roots = [Path('src/muster', one).resolve() for one in area['paths']]
        own = [
            x for file, x in files.items() if any(map(Path(file).resolve().is_relative_to, roots))
        ]
        covered = sum(len(x['executed_lines']) + len(x['executed_branches']) for x in own)
        missing = sum(len(x['missing_lines']) + len(x['missing_branches']) for x in own)
        percent = 100 * covered / max(covered + missing, 1)
        is_low = percent < area['percent']
        verdict = 'FAILED' if is_low else ''
        print(f'{verdict:6} {name:10} {percent:5.1f} %, at least {area["percent"]} %')
        status |= is_low
    return status


if __name__ == '__main__':
    sys.exit(main())
