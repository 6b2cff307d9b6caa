# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads an order list, and gives each order a request id that is the same on every run.

Any other column becomes a label. A heading that looks like a misspelling of a known one is an
error, and `--ignore-column` skips a column. Numbers may have a decimal comma. Ambiguous values
such as `1,500` and `01/02/2027` are read in the format that the file's other cells use, and are
refused if no other cell settles it.

An `.xlsx` workbook needs exactly one visible sheet with a `kind` column. Formulas count by their
saved results, and hidden rows are left out.
"""

from __future__ import annotations

import hashlib
import json
import re
from collections import Counter
from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass, field, replace
from datetime import datetime
from itertools import islice, product
from pathlib import Path
from typing import Any

import msgspec

from muster.client.errors import InvalidRequestError
from muster.client.models import MissionModel, TaskModel, parse_work
from muster.client.orders.columns import Columns, LocalTime, WrittenNumber, is_header
from muster.core.ledger.receipts import task_number
from muster.core.types import ConfigurationError, TaskSpec
from muster.runtime.files.limits import MAX_ITEMS, MAX_MISTAKES
from muster.runtime.files.moments import UNIX_TIMES, When, as_stated, team_time
from muster.runtime.files.table import Table
from muster.runtime.files.text_file import decode, read_bytes, warn

JSON_LINES = ('.jsonl', '.ndjson')
SUFFIXES = ('.csv', '.tsv', '.txt', *JSON_LINES)
EXCEL = ('.xlsx', '.xlsm')
WORKBOOKS = (*EXCEL, '.xls', '.xlsb', '.ods', '.numbers')
LONGEST_ID = 64
MOST_FORMS = 16
_TIMES = {
    'deadline': 'deadline_s',
    'soft_deadline': 'deadline_s',
    'not_before': 'earliest_start_s',
}
_Line = tuple[int, dict[str, Any], list[str]]
"""The number of a line, its fields, and its mistakes."""


@dataclass(frozen=True)
class Order:
    """One row or line."""

    line: int
    key: str
    """Its `id`, or else a digest of its content."""
    work: TaskModel | MissionModel
    times: dict[str, When] = field(default_factory=dict)
    """Fields of `TaskSpec`: [s] from now, or a moment."""
    earlier_forms: tuple[Order, ...] = field(default=(), compare=False)
    """What a team may have stored for this row, if it was sent with release 0.7."""

    @property
    def stated_times(self) -> str:
        """The `times` of its request."""
        return as_stated(self.work.times | self.times)

    def spec(self, now: float) -> TaskSpec:
        """At team time `now` [s]. Its predecessors may still be keys of other orders."""
        times = {name: team_time(at, now) for name, at in self.times.items()}
        spec = self.work.to_spec(now)
        return msgspec.structs.replace(
            spec, requester=spec.requester or 'muster submit-all', **times
        )


def read_orders(
    path: Path, ignored: Collection[str] = (), replays: bool = False, encoding: str = ''
) -> list[Order]:
    """All orders of a CSV, Excel or JSON Lines file, without the columns in `ignored`.

    With `replays`, a table may be an export of past tasks, as `Columns` describes. The `encoding`
    of a text file is recognised unless it is given.

    Raises
    ------
    ConfigurationError
        with a line for each mistake in the file.
    """
    try:
        lines = list(_lines(path, ignored, replays, encoding))
    except ConfigurationError as error:
        raise ConfigurationError(f'{path}: {error}') from error
    orders, mistakes = _orders(lines)
    if mistakes:
        raise ConfigurationError(in_words(path, mistakes))
    if not orders:
        raise ConfigurationError(f'{path}: has no orders; write one in each row or line')
    return orders


def in_words(path: Path, mistakes: Iterable[tuple[int, str]]) -> str:
    """Mistakes with their lines, as one message."""
    lines = [f'{path.name}: line {line}: {text}' for line, text in sorted(mistakes)]
    if len(lines) > MAX_MISTAKES:
        lines[MAX_MISTAKES:] = [f'{path.name}: and {len(lines) - MAX_MISTAKES} more']
    return '\n'.join(lines)


def _lines(path: Path, ignored: Collection[str], replays: bool, encoding: str) -> Iterator[_Line]:
    suffix, most = path.suffix.lower(), MAX_ITEMS['tasks']
    if suffix in JSON_LINES:
        return _json_lines(_text(path, encoding), most)
    if suffix in WORKBOOKS and suffix not in EXCEL:
        raise ConfigurationError(f'{suffix} workbooks are not read; save it as .xlsx or as CSV')
    try:
        if suffix in EXCEL:
            from muster.client.orders.workbook import read_sheet

            table = read_sheet(read_bytes(path), is_header, most)
        else:
            table = Table(_text(path, encoding), is_header, most)
    except ConfigurationError as error:
        hint = ' with a column `kind`, for the skill' if str(error).endswith('header') else ''
        raise ConfigurationError(f'{error}{hint}') from error
    return _table_lines(path, table, Columns(table, ignored, replays))


def _text(path: Path, encoding: str) -> str:
    return decode(read_bytes(path), str(path), encoding, 'give --encoding {}')


def _table_lines(path: Path, table: Table, columns: Columns) -> Iterator[_Line]:
    if columns.mistakes:
        yield table.header.line, {}, columns.mistakes
        return
    if columns.labelled:
        warn(f'{path.name}: these columns become labels: {", ".join(columns.labelled)}')
    for row in columns.rows:
        fields, mistakes = columns.fields(row)
        if 'kind' not in fields and not mistakes:
            mistakes.append('kind: is empty; name a skill, or remove a row with a note')
        yield row.line, fields, mistakes
    if columns.doubts:
        warn(in_words(path, columns.doubts))


def _json_lines(text: str, most: int) -> Iterator[_Line]:
    if next(islice(re.finditer(r'\S.*', text), most, None), None):
        raise ConfigurationError(f'has more than {most:,} orders; split it')
    for number, line in enumerate(text.split('\n'), start=1):
        if not line.strip():
            continue
        try:
            value = json.loads(line, object_pairs_hook=_without_repeats)
        except (ValueError, RecursionError) as error:
            yield number, {}, [f'{getattr(error, "msg", error)}; write one JSON object a line']
            continue
        if not isinstance(value, dict):
            yield number, {}, ['must be a JSON object, such as {"kind": "go_to", "stops": ["a"]}']
        elif type(_whole(value.get('id') or '')) not in (str, int):
            yield number, {}, ['id: must be text or a whole number']
        else:
            # Exports of data frames write null for an empty cell, and 200.0 for 200.
            yield number, {name: _whole(one) for name, one in value.items() if one is not None}, []


def _whole(value: Any) -> Any:
    return int(value) if isinstance(value, float) and value.is_integer() else value


def _without_repeats(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    for name, count in Counter(name for name, _ in pairs).items():
        if count > 1:
            raise ValueError(f'{name!r} is there twice')
    return dict(pairs)


def _orders(lines: Iterable[_Line]) -> tuple[list[Order], list[tuple[int, str]]]:
    orders: list[Order] = []
    mistakes: list[tuple[int, str]] = []
    first_lines: dict[str, int] = {}
    alike: Counter[str] = Counter()
    for line, fields, flaws in lines:
        given = str(fields.pop('id', ''))
        if given in first_lines:
            flaws.append(
                f'id: {given!r} is also that of line {first_lines[given]}; give each row its own, '
                'and put a shared order number in a label'
            )
        if len(given) > LONGEST_ID:
            flaws.append(f'id: has {len(given)} characters, but {LONGEST_ID} is the most')
        if not flaws:
            try:
                first, *others = (
                    _order(line, given or _digest(hashed, alike), given, sent, first_lines)
                    for hashed, sent in _forms(fields)
                )
                orders.append(replace(first, earlier_forms=tuple(others)))
            except InvalidRequestError as error:
                flaws.append(str(error))
        if given:
            first_lines.setdefault(given, line)
        mistakes += ((line, flaw) for flaw in flaws)
    return orders, mistakes


def _forms(fields: dict[str, Any]) -> Iterator[tuple[dict[str, Any], dict[str, Any]]]:
    """Yield a row's fields as they are hashed and as they are sent, and then its earlier forms.

    Release 0.7 told `2` from `2.00`, and a list that was saved again no longer shows which it had.
    """
    given = fields.get('parameters')
    parameters = given if isinstance(given, dict) else {}
    numbers = {k: x for k, x in parameters.items() if isinstance(x, WrittenNumber)}
    choices = [[(x.meaning, x.meaning), *x.earlier_forms] for x in numbers.values()]
    as_written = tuple(x.as_written for x in numbers.values())
    forms = {repr(one): one for one in (*islice(product(*choices), MOST_FORMS), as_written)}
    for form in forms.values():
        hashed, sent = (
            {'parameters': parameters | {k: x[n] for k, x in zip(numbers, form, strict=True)}}
            for n in (0, 1)
        )
        yield (fields | hashed, fields | sent) if numbers else (fields, dict(fields))


def _digest(fields: dict[str, Any], alike: Counter[str]) -> str:
    """Rows that are alike are numbered, so rows may be added or sorted between two runs."""
    text = json.dumps(fields, sort_keys=True, default=str).casefold()
    digest = hashlib.blake2b(text.encode(), digest_size=10).hexdigest()
    alike[digest] += 1
    return f'{digest}.{alike[digest]}'


def _order(
    line: int, key: str, given_id: str, fields: dict[str, Any], earlier: Collection[str]
) -> Order:
    times: dict[str, When] = {}
    if 'soft_deadline' in fields and 'deadline' in fields:
        raise InvalidRequestError('deadline and soft_deadline: give one of the two')
    for name in _TIMES.keys() & fields.keys():
        if isinstance(fields[name], LocalTime):
            times[_TIMES[name]] = fields.pop(name).at
            fields |= {'deadline_is_soft': True} if name == 'soft_deadline' else {}
    if given_id and isinstance(fields.get('labels', {}), dict):
        fields['labels'] = {'id': given_id, **fields.get('labels', {})}
    work = parse_work(fields)
    for name in times.keys() & work.times.keys():
        plain = name.removesuffix('_s')
        raise InvalidRequestError(f'give {plain} or {plain}_in_s, not both')
    for name, at in work.times.items():
        if isinstance(at, datetime) and at.timestamp() >= UNIX_TIMES[0]:
            times[name] = at
    for name in work.predecessors:
        if name not in earlier and not task_number(name):
            raise InvalidRequestError(
                f'after: {name!r} is neither the id of an earlier row nor a task; move that row up'
            )
    return Order(line, key, work, times)
