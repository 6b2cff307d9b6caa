# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The allocation benchmark's table in a page of the documentation, between two marks."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import Path
from statistics import fmean

from parts.allocation.results import Measured, spelled
from parts.allocation.trials import Effort
from routing.distribution import Distribution
from routing.places import KINDS

BEGIN = '<!-- written by bench/allocation.py -->\n'
END = '<!-- end -->'
HEAD = ('figure', 'instances', 'mean', 'median', 'p90', 'worst', *KINDS)


class PageError(Exception):
    """The page has no place for the table."""


def write_table(
    page: Path, results: Sequence[Measured], versions: Mapping[str, str], effort: Effort
) -> None:
    """Replace what stands between the marks.

    Raises
    ------
    PageError
        the page does not have both marks.
    """
    text = page.read_text(encoding='utf-8')
    before, begin, rest = text.partition(BEGIN)
    _, end, after = rest.partition(END)
    if not (begin and end):
        raise PageError(f'{page} has no line {BEGIN.strip()!r} with {END!r} after it')
    peers = ', '.join(f'{name} {version}' for name, version in versions.items())
    lines = [
        f'Peers: {peers or "none"}, with {effort.peer_s:g} s of the processor for each instance,',
        f'{effort.large_peer_s:g} s for the large ones. Clock of muster: {effort.clock.value}.',
        '',
        _line(HEAD),
        _line(['---'] * len(HEAD)),
        *(_line(_cells(one)) for one in results if one.all),
    ]
    page.write_text(before + begin + '\n'.join(['', *lines, '', '']) + end + after, 'utf-8')


def _cells(one: Measured) -> list[str]:
    whole = Distribution.of(one.all)
    spread = (whole.mean, whole.median, whole.p90, whole.worst)
    kinds = [one.values.get(kind) for kind in KINDS]
    return [
        f'`{one.name}`',
        str(whole.count),
        *map(spelled, spread),
        *(spelled(fmean(values)) if values else '' for values in kinds),
    ]


def _line(cells: Sequence[str]) -> str:
    return f'| {" | ".join(cells)} |'
