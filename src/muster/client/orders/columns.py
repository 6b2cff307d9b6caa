# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Turns the rows of an order list into the JSON of `muster.client.models`."""

from __future__ import annotations

import difflib
import json
import re
from collections.abc import Callable, Collection
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any

from muster.client.orders import cells
from muster.core.task_fields import FIELDS, SETTINGS
from muster.core.types import MISSION
from muster.runtime.files.moments import When
from muster.runtime.files.stops import PLACE_PREFIX, stop_of
from muster.runtime.files.table import (
    Number,
    Row,
    Table,
    Text,
    has_thousands,
    is_error,
    plain_digits,
)
from muster.runtime.files.units import parse_angle

_COLUMNS = {
    one.short or one.name: one
    for one in (FIELDS['kind'], *SETTINGS, FIELDS['parameters'])
    if one.kind not in ('amounts', 'labels', 'roles')
}
"""The fields of a task that one cell can hold."""
ALIASES = {
    'skill': 'kind',
    'places': 'stops',
    'stop': 'place',
    'earliest_start': 'not_before',
    'earliest_start_in_s': 'not_before_in_s',
    **{one.name: column for column, one in _COLUMNS.items() if one.name != column},
}
_PLAIN = (
    *('id', 'stops', 'place', 'from', 'to', 'x', 'y', 'yaw', 'level'),
    *('soft_deadline', 'deadline_in_s', 'not_before_in_s', *_COLUMNS),
)
_EXPORTED = frozenset({'task', 'state', 'attempt', 'submitted'})
"""Columns by which an export of `muster tasks --csv` is known."""
_OF_OUTCOME = (
    *('task', 'state', 'robot', 'attempt', 'step', 'started', 'ended', 'detail', 'requester'),
    'request_id',
)
_PREFIXED = re.compile(r'(label|parameter|needs)\s*[.:]\s*(.+)', re.IGNORECASE | re.DOTALL)
_NUMBERED_STOP = re.compile(r'(?:stop|place)_?(\d+)')
_YES, _NO = (
    ('true', 'yes', 'y', 'x', '1', 'wahr', 'ja'),
    ('false', 'no', 'n', '0', 'falsch', 'nein'),
)
_LIST = re.compile(r'[\s,;|]+')
_SCIENTIFIC = re.compile(r'-?\d(?:[.,]\d+)?e[-+]\d{1,3}', re.IGNORECASE)
"""As spreadsheets write it. Without the sign, `12E3` is more likely a code."""
_NUMBER = re.compile(r'-?(?:0|[1-9]\d{0,14})(?:[.,]\d+)?')
_CODE = re.compile(r'[\w-]*\d[\w-]*')
_NAME = re.compile(r'parcel|(?:.*_)?(?:id|name)')
"""Parameters whose values are text, whatever they look like."""
_SCALES = {'s': cells.DURATIONS, 'm': cells.LENGTHS, 'rad': cells.ANGLES, 'J': cells.ENERGIES}
_UNITS = {
    **{column: _SCALES[one.unit] for column, one in _COLUMNS.items() if one.unit in _SCALES},
    **dict.fromkeys(('soft_deadline', 'deadline_in_s', 'not_before_in_s'), cells.DURATIONS),
    **dict.fromkeys(('x', 'y'), cells.LENGTHS),
    'yaw': cells.ANGLES,
}
_BETWEEN_STOPS = re.compile(r'\s*(?:->|[;|>\n→])\s*')


@dataclass(frozen=True)
class LocalTime:
    """[s] from now, or a moment on this computer's clock; the team's time may differ."""

    at: When
    is_end_of_day: bool = False
    """The cell has only a date."""

    def __str__(self) -> str:
        """Part of a row's request id, which must be the same in every release."""
        if not isinstance(self.at, datetime):
            return str(float(self.at))
        day = datetime(self.at.year, self.at.month, self.at.day)
        return f'{(day if self.is_end_of_day else self.at).timestamp()}Z'


@dataclass(frozen=True)
class WrittenNumber:
    """A parameter such as `2.00`, `2.5E+00` or `1,250.5`, or a name that looks like a number."""

    text: str
    value: float
    is_name: bool = False

    @property
    def meaning(self) -> float | str:
        """The same for every spelling, since a spreadsheet rewrites numbers when it saves."""
        if self.is_name:
            return self.text
        is_whole = self.value.is_integer() and abs(self.value) < 1e15
        return int(self.value) if is_whole else self.value

    @property
    def earlier_forms(self) -> list[tuple[Any, Any]]:
        """How release 0.7 may have stored it: in the request id, and in the task."""
        number = replace(self, is_name=False).meaning
        if self.is_name:
            return [(number, number)] if str(number) == self.text else []
        forms: list[tuple[Any, Any]] = [(self.value, self.value)] * isinstance(number, int)
        is_spelt_out = _SCIENTIFIC.fullmatch(self.text) or has_thousands(self.text)
        return forms + [(self.text, number)] * bool(is_spelt_out)

    @property
    def as_written(self) -> tuple[Any, Any]:
        """The form that it has had in a list that was not saved again."""
        is_plain = not self.is_name and plain_digits(self.text).lstrip('-').isdigit()
        forms = [(self.meaning, self.meaning), *self.earlier_forms]
        return forms[0 if is_plain else -1]


def column_name(heading: str) -> str:
    """A heading in any letter case and spacing, as this module knows it."""
    name = re.sub(r'[\s_-]+', '_', heading.strip().lower()).replace('_(s)', '')
    return ALIASES.get(name, name)


def is_header(cells: list[str]) -> bool:
    """Every order list says which skill its rows need."""
    return 'kind' in map(column_name, cells)


class Columns:
    """The meaning of each column. Those that muster does not know become labels.

    With `replays`, the column `submitted` stands in for `not_before`, and the columns of an export
    that tell what became of a task are left out, such as the robot that did it.

    Attributes
    ----------
    mistakes : of the header.
    rows : those that hold orders.
    labelled : headings that became labels without saying so.
    doubts : warnings about the rows that were read, with their lines.
    """

    def __init__(self, table: Table, ignored: Collection[str], replays: bool = False) -> None:
        self.mistakes: list[str] = []
        self.labelled: list[str] = []
        self.doubts: list[tuple[int, str]] = []
        self._table = table
        self._has_numbers: dict[int, bool] = {}
        self._replays, self._is_export = replays, False
        left_out = set(map(column_name, ignored))
        if replays and _EXPORTED.issubset(map(column_name, table.header.cells)):
            left_out.update(_OF_OUTCOME)
            self._is_export = True
        self._meanings = [
            None if column_name(heading) in left_out else self._meaning(heading)
            for heading in table.header.cells
        ]
        for index, meaning in enumerate(self._meanings):
            if meaning is not None and meaning[0] and meaning in self._meanings[:index]:
                self.mistakes.append(f'the column {table.header.cells[index]!r} is there twice')
        self._scales: dict[int, float] = {}
        self.rows = self._without_total(self._without_units(table.rows))
        kinds: dict[str | None, Callable[[str], Any]] = {
            'text': str,
            'flag': _truth,
            'count': self._whole,
            'amount': table.number,
            'duration': table.duration,
            'moment': self._time,
            'json': _json_object,
            'names': _LIST.split,
        }
        self._readers: dict[str, tuple[str, Callable[[str], Any]]] = {
            **{column: (one.name, kinds[one.kind]) for column, one in _COLUMNS.items()},
            **{name: (name, self._deadline) for name in ('deadline', 'soft_deadline')},
            **{name: (name, self._time) for name in ('not_before', 'submitted')},
            'id': ('id', str),
            'deadline_in_s': ('deadline_in_s', table.duration),
            'not_before_in_s': ('earliest_start_in_s', table.duration),
            'capability': ('capabilities', lambda text: _LIST.split(text.lower())),
        }

    def _without_units(self, rows: list[Row]) -> list[Row]:
        """Take the units from a row beneath the header. They apply to plain numbers."""
        units = cells.units_of(rows[0].cells) if rows else None
        if units is None or not self._lacks_work(rows[0]):
            return rows
        for index, meaning in enumerate(self._meanings):
            if meaning and meaning[0] in ('field', 'pose') and meaning[1] in _UNITS:
                unit, known = units.get(index), _UNITS[meaning[1]]
                if unit in known:
                    self._scales[index] = known[unit]
                elif unit and 'deadline' not in meaning[1] and meaning[1] != 'not_before':
                    self.mistakes.append(
                        f'the column {self._table.header.cells[index]!r} has the unit {unit!r}; '
                        f'use one of {", ".join(known)}'
                    )
        return rows[1:]

    def _without_total(self, rows: list[Row]) -> list[Row]:
        def is_total(row: Row) -> bool:
            return cells.is_total(next(filter(None, row.cells))) and self._lacks_work(row)

        return [row for row in rows if not is_total(row)]

    def _lacks_work(self, row: Row) -> bool:
        """Whether a row names neither a skill nor a place."""
        return all(
            not text.strip('-[]()') or cells.is_total(text)
            for meaning, text in zip(self._meanings, row.cells, strict=False)
            if meaning and (meaning == ('field', 'kind') or meaning[0] == 'stop')
        )

    def _in_own_unit(self, index: int, text: str) -> str:
        if index not in self._scales or not re.fullmatch(r'[-+]?[\d.,]+', plain_digits(text)):
            return text
        if text.count('.') > 1:  # A date.
            return text
        return Number(f'{self._table.number(text) * self._scales[index]:.15g}')

    def fields(self, row: Row) -> tuple[dict[str, Any], list[str]]:
        """A row's fields, and its mistakes."""
        fields: dict[str, Any] = {}
        groups: dict[str, dict[str, Any]] = {}
        mistakes = []
        for index, text in enumerate(row.cells):
            meaning = self._meanings[index] if index < len(self._meanings) else ('', '')
            if not text or meaning is None:
                continue
            group, name = meaning
            if not group:
                mistakes.append(
                    f'column {index + 1} has no heading, but holds {text[:40]!r}; give it one, or '
                    f'put a cell that holds {self._table.delimiter!r} in quotes'
                )
                continue
            try:
                self._check_formula(row, index, text)
                cells.check_digits(text)
                if group == 'field':
                    field, read = self._readers[name]
                    fields[field] = read(self._in_own_unit(index, text))
                else:
                    value = self._value(group, name, self._in_own_unit(index, text))
                    is_text = isinstance(text, Text) or _NAME.fullmatch(name)
                    if group == 'parameter' and not is_text and isinstance(value, str):
                        value = self._among_numbers(row, index, value)
                    groups.setdefault(group, {})[name] = value
            except ValueError as error:
                mistakes.append(
                    f'{self._table.header.cells[index]}: is {text[:70]!r}, but {error}'
                )
        for group, field in (
            ('label', 'labels'),
            ('needs', 'quantities'),
            ('parameter', 'parameters'),
        ):
            if group in groups:
                fields[field] = fields.get(field, {}) | groups[group]
        if self._is_export and fields.get('kind') == MISSION:
            mistakes.append('an export lacks the steps of a mission; remove this row')
        if (submitted := fields.pop('submitted', None)) and 'earliest_start_in_s' not in fields:
            fields.setdefault('not_before', submitted)
        stops = groups.get('stop', {})
        fields['stops'] = [stop for name in sorted(stops, key=_stop_order) for stop in stops[name]]
        if 'pose' in groups:
            fields['stops'].append(groups['pose'])
        return fields, mistakes

    def _among_numbers(self, row: Row, index: int, text: str) -> str | WrittenNumber:
        """`1,250.5` could also be a position or a code, so the rest of its column decides."""
        if index not in self._has_numbers:
            cells = (one.cells[index] for one in self._table.rows if index < len(one.cells))
            self._has_numbers[index] = any(_NUMBER.fullmatch(plain_digits(x)) for x in cells)
        if self._has_numbers[index] and has_thousands(text):
            return WrittenNumber(text, self._table.number(text))
        # Codes such as `007` and `A12` stand among numbers for good reason.
        if has_thousands(text) or (self._has_numbers[index] and not _CODE.fullmatch(text)):
            heading = self._table.header.cells[index]
            doubt = f'{heading}: {text[:40]!r} is kept as text; write a number as in 1250.5'
            self.doubts.append((row.line, doubt))
        return text

    def _check_formula(self, row: Row, index: int, text: str) -> None:
        """A spreadsheet's error is refused where it would steer a robot, and else kept as text."""
        if not is_error(text):
            return
        meaning = self._meanings[index]
        if meaning is None or not (meaning[0] == 'label' or meaning == ('field', 'id')):
            raise ValueError("that is a spreadsheet's error; correct the cell's formula or width")
        heading = self._table.header.cells[index]
        self.doubts.append((row.line, f"{heading}: {text} is a spreadsheet's error, kept as text"))

    def _meaning(self, heading: str) -> tuple[str, str]:
        name = column_name(heading)
        if prefixed := _PREFIXED.fullmatch(heading):
            return prefixed[1].lower(), re.sub(r'\s+', '_', prefixed[2].lower())
        if numbered := _NUMBERED_STOP.fullmatch(name):
            return 'stop', str(int(numbered[1]))
        if name in ('stops', 'place', 'from', 'to'):
            return 'stop', name
        if name in _PLAIN or (name == 'submitted' and self._replays):
            return 'pose' if name in ('x', 'y', 'yaw', 'level') else 'field', name
        if not name:
            return '', ''
        known = [*_PLAIN, *ALIASES]
        unit_left_out = re.sub(r'_?[(\[].*', '', name)
        if alike := difflib.get_close_matches(unit_left_out, known, 1, 0.8):
            self.mistakes.append(
                f'the column {heading!r} is not known; did you mean {alike[0]!r}? To keep it as a '
                f"label, call it 'label.{name}'"
            )
        self.labelled.append(heading)
        return 'label', name

    def _value(self, group: str, name: str, text: str) -> Any:
        if group == 'label' or name == 'level':
            return str(text)
        if group == 'stop':
            return self._stops(text, is_one=name != 'stops')
        if group == 'parameter':
            return self._parameter(name, text)
        if (group, name) == ('pose', 'yaw') and re.search('deg|rad|°', text, re.IGNORECASE):
            return parse_angle(text.replace(',', '.'))[0]
        return self._table.number(text)

    def _stops(self, text: str, is_one: bool) -> list[str]:
        has_decimal_commas = self._table.delimiter != ',' and '.' not in text
        if has_decimal_commas and len(re.findall(r'\d,(?=[-\d])', text)) > 1:
            raise ValueError(
                'its commas may mark decimals; write decimal points, or use the columns x and y'
            )
        if is_one or text.startswith(PLACE_PREFIX):
            return [str(text)]
        if _BETWEEN_STOPS.search(text):
            return [one for one in _BETWEEN_STOPS.split(text) if one]
        words = re.sub(r'(?<=\d), +(?=[-\d])', ',', text).split()
        return [one for word in words for one in _names_or_pose(word.strip(',')) if one]

    def _parameter(self, name: str, text: str) -> Any:
        """A number or a truth value if it is written as one; `007` and names stay text."""
        is_number = _NUMBER.fullmatch(plain := plain_digits(text))
        if isinstance(text, Text) or _NAME.fullmatch(name):
            value = float(plain.replace(',', '.')) if is_number else None
            return str(text) if value is None else WrittenNumber(str(text), value, is_name=True)
        if text.lower() in ('true', 'false'):
            return text.lower() == 'true'
        if _SCIENTIFIC.fullmatch(text):
            return WrittenNumber(str(text), float(text.replace(',', '.')))
        return WrittenNumber(str(text), self._table.number(text)) if is_number else str(text)

    def _deadline(self, text: str) -> LocalTime:
        start, end = self._time(text).at, self._table.time(self._with_unit(text), is_deadline=True)
        return LocalTime(end, is_end_of_day=end != start)

    def _time(self, text: str) -> LocalTime:
        at = self._table.time(self._with_unit(text))
        if isinstance(at, float | int) and at < 0:
            raise ValueError('must not be negative')
        return LocalTime(at)

    def _with_unit(self, text: str) -> str:
        """An export gives simulated time in seconds, which could be taken for a date's number."""
        return f'{text}s' if self._is_export and re.fullmatch(r'\d+\.\d+', text) else text

    def _whole(self, text: str) -> int:
        number = self._table.number(text)
        if not number.is_integer():
            raise ValueError('must be a whole number')
        return int(number)


def _names_or_pose(word: str) -> list[str]:
    try:
        return word.split(',') if stop_of(word).place else [word]
    except ValueError:
        return [word]  # the model says what is wrong with it


def _stop_order(name: str) -> tuple[int, int]:
    return {'from': 0, 'to': 2}.get(name, 1), int(name) if name.isdigit() else 0


def _truth(text: str) -> bool:
    if text.lower() not in (*_YES, *_NO):
        raise ValueError('must be yes or no')
    return text.lower() in _YES


def _json_object(text: str) -> dict[str, Any]:
    try:
        value = json.loads(text)
    except (ValueError, RecursionError):
        value = None
    if not isinstance(value, dict):
        raise ValueError('must be a JSON object, such as {"parcel": "parcel_1"}')
    return value
