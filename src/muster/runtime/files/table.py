# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads a table as spreadsheets save it: any delimiter, title rows, local numbers and dates."""

from __future__ import annotations

import csv
import re
import unicodedata
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from functools import cached_property
from itertools import islice

from muster.core.types import ConfigurationError
from muster.runtime.files.moments import When, day_comes_first, parse_time
from muster.runtime.files.units import parse_duration

DELIMITERS = ',;\t|'
MOST_TITLE_ROWS = 50
DAY_NUMBERS = (45_000, 73_000)
"""How spreadsheets store the dates from 2023 to 2099."""
FORMULA_STARTS = ('=', '+', '-', '@', '\t', '\r', '\n')
"""A spreadsheet runs a cell that begins with one of these, unless an apostrophe precedes it."""
_LIKE_A_VALUE = re.compile(
    r'true|false|(?=.*\d)(?:[-+\d .,:/%$€£()eT]|[ap]m|(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct'
    r'|nov|dec)[a-z]{0,6}){1,40}',
    re.IGNORECASE,
)
"""It has no quotes, so that it can be written as a constant between them."""
_ERROR = re.compile(
    r'#[¡¿]?(?:DIV/0|VALUE|REF|NAME|NUM|NULL|SPILL|CALC|ERROR|FIELD|BLOCKED|CONNECT|BUSY|UNKNOWN'
    r'|WERT|BEZUG|ZAHL|ÜBERLAUF|VALEUR|NOM|NOMBRE|NUL|VALOR|VALORE|RIF|NOME|WAARDE|VERW|NAAM'
    r'|GETAL|DEEL/0)[!?]|#N/[ABD]|#NV|#GETTING_DATA|Err:\d{3}|#{4,}'
)
_FENCE = re.compile(r'(?:`{3,}|~{3,})\s*\w*')
_QUOTED = re.compile(r'="((?:[^"]|"")*)"')
_GROUPED = re.compile(r'[-+]?[1-9]\d{0,2}([.,])\d{3}')
_GROUPS = re.compile(r"[-+]?[1-9]\d{0,2}([., '\u00a0\u202f])\d{3}(?:\1\d{3})*(?!\1)([.,]\d+)?")
_DECIMAL = re.compile(r'[-+]?(?:\d+([.,]\d*)?|[.,]\d+)(?:e[-+]?\d+)?', re.IGNORECASE)


class Number(str):
    """A cell that a workbook stores as a number, so that its point marks decimals."""

    __slots__ = ()


class Text(str):
    """A cell such as `="00123"`, which its writer has protected from being read as a number."""

    __slots__ = ()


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
    source : the text of a CSV file, or the rows of a sheet.
    is_header : recognises the header among the first rows.
    most_rows : beneath the header. Those of a text are counted before any is kept.

    Raises
    ------
    ConfigurationError
        it has no header, or its quotes are broken. The message does not name the file.
    """

    def __init__(
        self,
        source: str | Iterable[Row],
        is_header: Callable[[list[str]], bool],
        most_rows: int = 10**9,
    ) -> None:
        for delimiter in _delimiters(source) if isinstance(source, str) else ',':
            rows = _rows(source, delimiter) if isinstance(source, str) else iter(source)
            if (header := find_header(rows, is_header)) is not None:
                break
        else:
            raise ConfigurationError(f'none of its first {MOST_TITLE_ROWS} rows is a header')
        self.delimiter = delimiter
        self.header = header
        too_many = ConfigurationError(f'has more than {most_rows:,} rows; split it')
        if isinstance(source, str) and source.count('\n') > most_rows:
            counted = self._body(_rows(source, delimiter))
            if next(islice(counted, most_rows, None), None) is not None:
                raise too_many
        self.rows = list(islice(self._body(rows), most_rows + 1))
        if len(self.rows) > most_rows:
            raise too_many

    def _body(self, rows: Iterable[Row]) -> Iterator[Row]:
        """Without the header and its repetitions, comments, and the fences of Markdown."""
        for row in rows:
            is_comment = len(row.cells) == 1 and row.cells[0].startswith('#')
            if is_comment and row.cells[0].strip('#'):
                is_comment = not is_error(row.cells[0])
            if len(row.cells) == 1 and _FENCE.fullmatch(row.cells[0]):
                continue
            if row.line > self.header.line and row.cells != self.header.cells and not is_comment:
                yield row

    def number(self, text: str) -> float:
        """A number with a decimal point or comma, and perhaps separators of thousands."""
        if isinstance(text, Number):
            return float(text)
        text = plain_digits(text)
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
        text = plain_digits(text)
        if ':' in text:
            return parse_duration(text.replace(',', '.'))
        if isinstance(text, Number) or not re.search('[dhmsw]', text, re.IGNORECASE):
            return self.number(text)
        return parse_duration(re.sub(r'[\d.,]+', lambda one: f'{self.number(one[0]):f}', text))

    def time(self, text: str, is_deadline: bool = False) -> When:
        """As `parse_time`, with the numbers and dates of this table."""
        text = plain_digits(text)
        at = parse_time(
            text,
            is_deadline=is_deadline,
            day_is_first=lambda: self._day_is_first,
            duration=lambda _: self.duration(text),
        )
        if isinstance(at, float) and text[-1].isdigit() and DAY_NUMBERS[0] <= at <= DAY_NUMBERS[1]:
            raise ValueError(
                f'may be a date without its format; format it as a date, or write {text}s'
            )
        return at

    def _cells(self) -> Iterator[str]:
        return (plain_digits(cell) for row in self.rows for cell in row.cells)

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
        return {one for one in map(day_comes_first, self._cells()) if one is not None}


def plain_digits(cell: str) -> str:
    """A cell with ASCII in place of other scripts' digits, full-width signs, minus and spaces."""
    if cell.isascii():
        return cell
    cell = re.sub(r'\d', lambda one: str(unicodedata.decimal(one[0])), cell)
    cell = re.sub('[\uff01-\uff5e]', lambda one: unicodedata.normalize('NFKC', one[0]), cell)
    return re.sub('[\u00a0\u202f]', ' ', cell).replace('\u2212', '-')


def has_thousands(cell: str) -> bool:
    """Whether a cell may be a number with separators of thousands."""
    return _GROUPS.fullmatch(plain_digits(cell)) is not None


def is_error(cell: str) -> bool:
    """Whether a cell is what a spreadsheet shows for a failed formula or a too narrow column."""
    return _ERROR.fullmatch(cell) is not None


def as_text(cell: str) -> str:
    """A cell that no spreadsheet takes for a formula; `Table` reads it back as it was."""
    return f"'{cell}" if cell.lstrip("' ").startswith(FORMULA_STARTS) else cell


def as_name(cell: str) -> str:
    """Like `as_text`, and a name such as 00123, 1.10 or MAR1 becomes no number or date either."""
    return f'="{cell}"' if _LIKE_A_VALUE.fullmatch(cell) else as_text(cell)


def find_header(rows: Iterator[Row], is_header: Callable[[list[str]], bool]) -> Row | None:
    """Takes rows up to the header. With the wrong delimiter, quotes may look broken."""
    try:
        first = (row for _, row in zip(range(MOST_TITLE_ROWS), rows, strict=False))
        return next((row for row in first if is_header(row.cells)), None)
    except ConfigurationError:
        return None


def _delimiters(text: str) -> str:
    declared = re.match(r'"?sep=(.)"?\n', text, re.IGNORECASE)
    return declared[1] if declared else DELIMITERS


def _rows(text: str, delimiter: str) -> Iterator[Row]:
    lines = (one[0] for one in re.finditer(r'[^\n]*\n|[^\n]+', text))
    reader = csv.reader(lines, delimiter=delimiter, skipinitialspace=True, strict=True)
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
    if cell.startswith('="') and (quoted := _QUOTED.fullmatch(cell)):
        return Text(quoted[1].replace('""', '"'))
    return cell[1:] if cell.startswith("'") and as_text(cell) != cell else cell
