# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Print the slowest test files of each JUnit file: python tools/slowest_tests.py build/junit"""

from __future__ import annotations

import sys
from collections import defaultdict
from pathlib import Path
from xml.etree import ElementTree

SHOWN = 10


def report(path: Path) -> None:
    tree = ElementTree.parse(path)
    files: dict[str, list[float]] = defaultdict(list)
    for case in tree.iter('testcase'):
        files[case.get('classname', '')].append(float(case.get('time', 0)))
    print(f'Slowest files of {path.stem}:')
    for name in sorted(files, key=lambda name: -sum(files[name]))[:SHOWN]:
        print(f'{sum(files[name]):6.0f} s  {name} ({len(files[name])} tests)')
    for one in tree.iterfind('.//property[@name="outdated_schedule"]'):
        print(f'{one.get("value")} is outdated: run its test with --store-schedules.')


if __name__ == '__main__':
    for file in sorted(Path(sys.argv[1]).glob('*.xml')):
        report(file)
