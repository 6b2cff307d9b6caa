# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads a CSV file as spreadsheets save it: any delimiter, title rows, local numbers and dates."""

from __future__ import annotations

import csv
import io
import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property

from muster.core.types import ConfigurationError
from muster.runtime.files.units import parse_duration, parse_time

DELIMITERS = ',;\t|'
MOST_TITLE_ROWS = 50
DAY_NUMBERS = (45_000, 73_000)
"""How spreadsheets store the dates from 2023 to 2099."""
FORMULA_STARTS = ('=', '+', '-', '@', '\t', '\r', '\n')
"""A spreadsheet runs a cell that begins with one of these, unless an apostrophe precedes it."""
_GROUPED = re.compile(r'[-+]?[1-9]\d{0,2}([.,])\d{3}')
_GROUPS = re.compile(r"[-+]?[1-9]\d{0,2}([., '\u00a0\u202f])\d{3}(?:\1\d{3})*(?!\1)([.,]\d+)?")
_DECIMAL = re.compile(r'[-+]?(?:\d+([.,]\d*)?|[.,]\d+)(?:e[-+]?\d+)?', re.IGNORECASE)
_CLOCK = re.compile(r'(\d+):([0-5]\d):([0-5]\d(?:[.,]\d+)?)')
_DATE = re.compile(
    r'(\d{1,4})([./-])(\d{1,2})\2(\d{1,4})'
    r'(?:,? +(\d{1,2}):(\d\d)(?::(\d\d))? ?([ap]m)?)?',
    re.IGNORECASE,
)


@dataclass(frozen=True)
class Row:
    """One row with content. Cells have no white space around them."""

    line: int
    cells: list[str]


class Table:
    """The header and the rows beneath it.

    The parsers raise ValueError with a phrase that completes "is 'TEXT', but ...". Where a cell
    alone is ambiguous, as `1,500` or `01/02/2027`, they go by the other cells or refuse it.

    Parameters
    ----------
    is_header : recognises the header among the first rows.

    Raises
    ------
    ConfigurationError
        it has no header, or its quotes are broken. The message does not name the file.
    """

    def __init__(self, text: str, is_header: Callable[[list[str]], bool]) -> None:
        declared = re.match(r'"?sep=(.)"?\n', text, re.IGNORECASE)
        for delimiter in declared[1] if declared else DELIMITERS:
            rows = _rows(text, delimiter)
            if (header := _header(rows, is_header)) is not None:
                break
        else:
            raise ConfigurationError(f'none of its first {MOST_TITLE_ROWS} rows is a header')
        self.delimiter = delimiter
        self.header = header
        self.rows = [row for row in rows if row.cells != header.cells]

    def number(self, text: str) -> float:
        """A number with a decimal point or comma, and perhaps separators of thousands."""
        text = text.replace('\u2212', '-')
        if alone := _GROUPED.fullmatch(text):
            if not self._decimal_mark:
                raise ValueError(
                    f'"{alone[1]}" may mark decimals or thousands; write {text}0 or '
                    f'{text.replace(alone[1], "")}'
                )
            text = text if alone[1] == self._decimal_mark else text.replace(alone[1], '')
        elif grouped := _GROUPS.fullmatch(text):
            text = text.replace(grouped[1], '')
        if not _DECIMAL.fullmatch(text):
            raise ValueError('must be a number, such as 1.5 or 1,5')
        return float(text.replace(',', '.'))

    def duration(self, text: str) -> float:
        """[s] from a number, `5m`, `1,5h` or `0:05:00`."""
        if clock := _CLOCK.fullmatch(text):
            return 3600 * int(clock[1]) + 60 * int(clock[2]) + float(clock[3].replace(',', '.'))
        if not re.search('[dhms]', text, re.IGNORECASE):
            return self.number(text)
        plain = re.sub(r'[\d.,]+', lambda one: f'{self.number(one[0]):f}', text.lower())
        return parse_duration(plain)

    def time(self, text: str) -> float | datetime:
        """[s] from now, or a moment. One without an offset is in local time."""
        if date := _DATE.fullmatch(text):
            return self._moment(date)
        if re.match(r'\d{4}-\d\d-\d\d', text):
            return parse_time(text)
        if ':' in text:
            raise ValueError('must be a date and time such as 2027-03-01 17:00, or a duration: 5m')
        seconds = self.duration(text)
        if text[-1].isdigit() and DAY_NUMBERS[0] <= seconds <= DAY_NUMBERS[1]:
            raise ValueError(
                f'may be a date without its format; format it as a date, or write {text}s'
            )
        return seconds

    def _moment(self, date: re.Match[str]) -> datetime:
        first, mark, middle, last, hour, minute, second, half = date.groups()
        year, month, day = int(first), int(middle), int(last)
        if len(first) < 4:
            year, day = int(last) + (2000 if len(last) < 4 else 0), int(first)
            orders = {True} if mark == '.' or day == month else self._day_is_first
            if len(orders) != 1:
                raise ValueError('may have the day or the month first; write it as 2027-03-01')
            if orders == {False}:
                month, day = day, month
        hours = int(hour or 0)
        if half:
            hours = hours % 12 + (12 if half.lower() == 'pm' else 0)
        try:
            return datetime(
                year, month, day, hours, int(minute or 0), int(second or 0)
            ).astimezone()
        except (ValueError, OverflowError, OSError):
            raise ValueError('there is no such date or time') from None

    def _cells(self) -> Iterator[str]:
        return (cell for row in self.rows for cell in row.cells)

    @cached_property
    def _decimal_mark(self) -> str:
        """The one that all unambiguous numbers have; empty if that is not known."""
        marks = {
            number[1][0]
            for cell in self._cells()
            if (number := _DECIMAL.fullmatch(cell)) and number[1] and not _GROUPED.fullmatch(cell)
        }
        if self.delimiter == ',':
            return '.' if marks <= {'.'} else ''
        return marks.pop() if len(marks) == 1 else ''

    @cached_property
    def _day_is_first(self) -> set[bool]:
        """What the dates say in which a number is too large for a month."""
        dates = (one for one in map(_DATE.fullmatch, self._cells()) if one and len(one[1]) < 4)
        return {int(one[1]) > 12 for one in dates if max(int(one[1]), int(one[3])) > 12}


def as_text(cell: str) -> str:
    """A cell that no spreadsheet takes for a formula; `Table` reads it back as it was."""
    return f"'{cell}" if cell.lstrip("' ").startswith(FORMULA_STARTS) else cell


def _header(rows: Iterator[Row], is_header: Callable[[list[str]], bool]) -> Row | None:
    """Takes rows up to the header. With the wrong delimiter, quotes may look broken."""
    try:
        first = (row for _, row in zip(range(MOST_TITLE_ROWS), rows, strict=False))
        return next((row for row in first if is_header(row.cells)), None)
    except ConfigurationError:
        return None


def _rows(text: str, delimiter: str) -> Iterator[Row]:
    reader = csv.reader(io.StringIO(text), delimiter=delimiter, skipinitialspace=True, strict=True)
    line = 1
    try:
        for raw in reader:
            cells = [_unescaped(cell.strip()) for cell in raw]
            while cells and not cells[-1]:
                cells.pop()
            if cells:
                yield Row(line, cells)
            line = reader.line_num + 1
    except csv.Error as error:
        raise ConfigurationError(
            f'line {line}: {error}; put the cell in quotes, and double the quotes in it'
        ) from error


def _unescaped(cell: str) -> str:
    return cell[1:] if cell.startswith("'") and as_text(cell) != cell else cell
