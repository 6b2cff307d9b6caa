# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What each simulator supports, from the table by which it refuses the rest."""

from __future__ import annotations

from collections import defaultdict

from muster.runtime.faults.failures import KINDS
from muster.runtime.simulators import FEATURES, TITLES, why_not


def describe_simulators() -> str:
    """A row for each feature, and one for each group of failures that have the same support."""
    failures: dict[str, list[str]] = defaultdict(list)
    for kind in KINDS:
        failures[_cells(kind.name)].append(f'`{kind.name}`')
    rows = [f'| {what[0].upper()}{what[1:]} | {_cells(name)} |' for name, what in FEATURES.items()]
    rows += [f'| {", ".join(names)} | {cells} |' for cells, names in failures.items()]
    heading = f'| feature or failure | {" | ".join(TITLES.values())} |'
    return '\n'.join((heading, '|---' * (len(TITLES) + 1) + '|', *rows))


def _cells(name: str) -> str:
    return ' | '.join('no' if why_not(simulator, name) else 'yes' for simulator in TITLES)
