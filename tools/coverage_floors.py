# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks JSON reports of SlipCover against the floor of each area in pyproject.toml.

Each area has its own floor, so that a well-tested one cannot make up for another.
"""

from __future__ import annotations

import argparse
import json
import sys
from collections import defaultdict
from pathlib import Path

if sys.version_info >= (3, 11):
    import tomllib
else:
    import tomli as tomllib  # type: ignore[import-not-found, unused-ignore]


def merged(reports: list[Path]) -> dict[str, dict[str, bool]]:
    """For each file, its lines and branches, and whether any report has executed them."""
    files: dict[str, dict[str, bool]] = defaultdict(dict)
    for report in reports:
        try:
            found = json.loads(report.read_text(encoding='utf-8'))['files']
        except (OSError, ValueError, KeyError) as error:
            sys.exit(f'{report} is no coverage report ({error}): run `make test test-slow`')
        for name, file in found.items():
            for one in (*file['missing_lines'], *file['missing_branches']):
                files[name].setdefault(str(one), False)
            for one in (*file['executed_lines'], *file['executed_branches']):
                files[name][str(one)] = True
    return files


def main() -> int:
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument('reports', type=Path, nargs='+')
    files = merged(options.parse_args().reports)
    project, status = tomllib.loads(Path('pyproject.toml').read_text(encoding='utf-8')), 0
    print('Lines and branches covered (the reports list those that are not):')
    for name, area in project['tool']['coverage-floors'].items():
        roots = [Path('src/muster', one).resolve() for one in area['paths']]
        own = [
            x for file, x in files.items() if any(map(Path(file).resolve().is_relative_to, roots))
        ]
        percent = 100 * sum(sum(x.values()) for x in own) / max(sum(map(len, own)), 1)
        is_low = percent < area['percent']
        verdict = 'FAILED' if is_low else ''
        print(f'{verdict:6} {name:10} {percent:5.1f} %, at least {area["percent"]} %')
        status |= is_low
    return status


if __name__ == '__main__':
    sys.exit(main())
