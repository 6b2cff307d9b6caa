# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads recorded walks: a CSV file with a header, or a table of the data sets ETH and UCY."""

from __future__ import annotations

import csv
import math
import statistics
from collections import defaultdict
from collections.abc import Iterator, Sequence
from itertools import pairwise
from pathlib import Path

GAP_S = 2.0
"""[s] without a sample after which a recorded person has left."""
SAMPLE_S = 0.4
"""[s] between two samples of a person in ETH and UCY, whose frame rates differ."""
FASTEST = 4.0
"""[m/s] beyond which the median speed of a recording shows that it has other units."""
COLUMNS = {4: (0, 1, 2, 3), 8: (0, 1, 2, 4)}
"""Those of the frame, the person, x and y, by the width of a table. An `obsmat.txt` has 8."""
REMEDY = (
    'give a CSV file with the header time,id,x,y in seconds and metres, or a table of ETH or UCY: '
    '"frame id x y", or an obsmat.txt'
)
Tracks = dict[str, dict[float, complex]]
"""By person and time [s]: the place [m]."""


def read_walks(path: Path) -> Tracks:
    """Raises SystemExit with the cause and the remedy."""
    try:
        lines = path.read_text(encoding='utf-8-sig').splitlines()
        first = next((one for one in lines if one.strip()), '')
        is_csv = ',' in first or 'time' in first.lower()
        tracks = _tracks(_csv_rows(lines) if is_csv else _table_rows(lines))
        if not is_csv:
            frames = statistics.median_low(step for step, _ in _steps(tracks))
            tracks = {
                name: {frame / frames * SAMPLE_S: at for frame, at in one.items()}
                for name, one in tracks.items()
            }
        _check_units(tracks)
    except (OSError, ValueError, csv.Error) as error:
        raise SystemExit(f'{path}: {error}; {REMEDY}') from error
    return tracks


def _csv_rows(lines: Sequence[str]) -> Iterator[tuple[int, Sequence[str]]]:
    delimiter = max(',;\t', key=lines[0].count)
    rows = csv.DictReader(lines, delimiter=delimiter, restval='', skipinitialspace=True)
    rows.fieldnames = [one.strip().lower() for one in rows.fieldnames or ()]
    if missing := [one for one in ('time', 'id', 'x', 'y') if one not in rows.fieldnames]:
        raise ValueError(f'its first line lacks {", ".join(missing)}')
    for row in rows:
        if any(cells := [row[one].strip() for one in ('time', 'id', 'x', 'y')]):
            yield rows.line_num, cells


def _table_rows(lines: Sequence[str]) -> Iterator[tuple[int, Sequence[str]]]:
    rows = [(number, one.split()) for number, one in enumerate(lines, 1) if one.strip()]
    for number, cells in rows:
        if len(cells) not in COLUMNS or len(cells) != len(rows[0][1]):
            raise ValueError(f'line {number} has {len(cells)} columns')
        yield number, [cells[one] for one in COLUMNS[len(cells)]]


def _tracks(rows: Iterator[tuple[int, Sequence[str]]]) -> Tracks:
    tracks: Tracks = defaultdict(dict)
    for number, (when, name, *place) in rows:
        try:
            time, x, y = map(float, (when, *place))
        except ValueError:
            raise ValueError(f'line {number} has a time or a place that is no number') from None
        if not math.isfinite(time + x + y):
            raise ValueError(f'line {number} has a number that is not finite')
        tracks[name][time] = complex(x, y)
    if all(len(one) < 2 for one in tracks.values()):
        raise ValueError('nobody has two samples')
    return dict(tracks)


def _steps(tracks: Tracks) -> list[tuple[float, float]]:
    """The time and the distance between each two samples of a person."""
    return [
        (b - a, abs(one[b] - one[a])) for one in tracks.values() for a, b in pairwise(sorted(one))
    ]


def _check_units(tracks: Tracks) -> None:
    """With other units nobody would be met, and the run would seem faultless."""
    speeds = [metres / seconds for seconds, metres in _steps(tracks) if seconds <= GAP_S]
    if not speeds:
        raise ValueError(f'nobody has two samples within {GAP_S:g} s, so its times are no seconds')
    if (speed := statistics.median(speeds)) > FASTEST:
        raise ValueError(f'its people walk at {speed:.0f} m/s, so its places are no metres')
