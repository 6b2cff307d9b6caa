# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads the sheet of an Excel workbook that holds an order list, with openpyxl."""

from __future__ import annotations

import io
import re
import warnings
import zipfile
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing
from datetime import date, datetime, time, timedelta
from itertools import islice
from typing import Any

import openpyxl
from openpyxl.styles.numbers import is_datetime
from openpyxl.utils.cell import range_boundaries

from muster.core.types import ConfigurationError
from muster.runtime.files.table import MOST_TITLE_ROWS, Number, Row, Table
from muster.runtime.files.text_file import warn

MOST_UNPACKED_BYTES = 256_000_000
LAST_ROW = 2**20
"""Of an Excel sheet."""
_MERGED = re.compile(rb'mergeCell ref="([A-Z]{1,3}[0-9]{1,7}:[A-Z]{1,3}[0-9]{1,7})"')
_ROW_END = re.compile(rb'</(?:\w+:)?row>')
_ROW = re.compile(rb'<(?:\w+:)?row\b([^>]*)>')
_HIDDEN = re.compile(rb'\bhidden=["\'](?:1|true)')
_LINE = re.compile(rb'\br=["\'](\d+)')
_VALUE = re.compile(rb'<(?:\w+:)?(?:v|is)>')


def read_sheet(data: bytes, is_header: Callable[[list[str]], bool], most_rows: int) -> Table:
    """The one visible sheet that has a header.

    Raises
    ------
    ConfigurationError
        the message does not name the file.
    """
    try:
        with warnings.catch_warnings(), ExitStack() as stack:
            warnings.filterwarnings('ignore', module='openpyxl')  # of styles and extensions
            return _Workbook(data, stack, most_rows).table(is_header)
    except ConfigurationError:
        raise
    except Exception as error:  # openpyxl passes on whatever its ZIP and XML readers raise
        raise ConfigurationError(
            f'is no readable workbook ({str(error)[:80]}); save it as .xlsx without a password, '
            'or as CSV'
        ) from error


class _Workbook:
    """Streams the rows of a workbook. openpyxl gives either formulas or their saved results, so
    a sheet with formulas is read twice, in step."""

    def __init__(self, data: bytes, stack: ExitStack, most_rows: int) -> None:
        self._data, self._stack, self._most_rows = data, stack, most_rows
        with zipfile.ZipFile(io.BytesIO(data)) as archive:
            if sum(one.file_size for one in archive.infolist()) > MOST_UNPACKED_BYTES:
                raise ConfigurationError(
                    f'unpacks to more than {MOST_UNPACKED_BYTES // 10**6} MB; split it'
                )
            sheets = (one for one in archive.namelist() if re.search(r'sheets/[^/]+xml$', one))
            self._hidden: dict[str, set[int]] = {}
            self._merged = {name: self._survey(archive, name) for name in sheets}
        self._book = self._open(has_results=False)

    def table(self, is_header: Callable[[list[str]], bool]) -> Table:
        found = [
            sheet
            for sheet in self._book.worksheets
            if sheet.sheet_state == 'visible' and self._has_header(sheet, is_header)
        ]
        if len(found) > 1:
            names = ', '.join(repr(sheet.title) for sheet in found)
            raise ConfigurationError(f'the sheets {names} all hold orders; hide all but one')
        return Table(self._rows(found[0]) if found else (), is_header, self._most_rows)

    def _survey(self, archive: zipfile.ZipFile, name: str) -> list[str]:
        """Return the merged ranges of a sheet and note its hidden rows, which openpyxl does not
        stream. Its rows are counted on the way, because openpyxl loads the text of all cells
        before it gives the first row."""
        rows, rest, line, hidden = 0, b'', 0, self._hidden.setdefault(name, set())
        with archive.open(name) as file:
            while chunk := file.read(2**20):
                *whole, rest = _ROW_END.split(rest + chunk)
                rows += sum(_VALUE.search(one) is not None for one in whole)
                for attributes in (x for one in whole for x in _ROW.findall(one)):
                    line = int(stated[1]) if (stated := _LINE.search(attributes)) else line + 1
                    if _HIDDEN.search(attributes):
                        hidden.add(line)
                if rows > self._most_rows + MOST_TITLE_ROWS:
                    raise ConfigurationError(f'has more than {self._most_rows:,} rows; split it')
        return [one.decode() for one in _MERGED.findall(rest)]

    def _open(self, *, has_results: bool) -> Any:
        book = openpyxl.load_workbook(
            io.BytesIO(self._data), read_only=True, data_only=has_results, keep_links=False
        )
        for sheet in book.worksheets:
            sheet.reset_dimensions()  # some writers state too few rows
        return self._stack.enter_context(closing(book))

    def _has_header(self, sheet: Any, is_header: Callable[[list[str]], bool]) -> bool:
        rows = filter(any, islice(sheet.iter_rows(values_only=True), LAST_ROW))
        first = islice(rows, MOST_TITLE_ROWS)
        return any(is_header([str(value or '').strip() for value in row]) for row in first)

    def _rows(self, sheet: Any) -> Iterator[Row]:
        spans = self._vertical_spans(sheet)
        above: dict[int, tuple[int, str]] = {}
        results, hidden, left_out = None, self._hidden.get(sheet._worksheet_path, set()), 0
        for line, cells in enumerate(islice(sheet.iter_rows(), LAST_ROW), start=1):
            if results is None and any(cell.data_type == 'f' for cell in cells):
                results = self._open(has_results=True)[sheet.title].iter_rows(min_row=line)
            shown = cells if results is None else next(results)
            is_hidden = line in hidden
            left_out += is_hidden and any(cell.value is not None for cell in cells)
            if is_hidden and line not in spans:
                continue
            texts = [_text(one, cell) for one, cell in zip(shown, cells, strict=True)]
            for column, (last_line, text) in above.items():
                if line <= last_line and any(texts):
                    texts += [''] * (column + 1 - len(texts))
                    texts[column] = text
            for column, last_line in spans.get(line, ()):
                above[column] = last_line, texts[column] if column < len(texts) else ''
            while texts and not texts[-1]:
                texts.pop()
            if texts and not is_hidden:
                yield Row(line, texts)
        if left_out:
            warn(f'sheet {sheet.title!r}: hidden rows are left out ({left_out})')

    def _vertical_spans(self, sheet: Any) -> dict[int, list[tuple[int, int]]]:
        """By their first line: the column index and last line of cells merged over rows."""
        spans: dict[int, list[tuple[int, int]]] = {}
        for merged in self._merged.get(sheet._worksheet_path, ()):
            column, first, _, last = range_boundaries(merged)
            if last > first:
                spans.setdefault(first, []).append((column - 1, last))
        return spans


def _text(shown: Any, cell: Any) -> str:
    """A cell as the CSV reader would get it from a careful writer."""
    value = shown.value
    if shown.data_type == 'e':
        raise ConfigurationError(f'cell {cell.coordinate} shows {value}; correct its formula')
    if value is None and cell.data_type == 'f' and shown.data_type != 'str':
        raise ConfigurationError(
            f'cell {cell.coordinate} has a formula without a saved result; open the file in a '
            'spreadsheet program and save it, or write values'
        )
    match value:
        case None:
            return ''
        case bool():
            return str(value).lower()
        case int() | float():
            is_padded = re.fullmatch('0+', shown.number_format) and value == int(value)
            return Number(f'{value:.15g}'.zfill(len(shown.number_format) if is_padded else 0))
        case datetime():
            at = (value + timedelta(seconds=0.5)).replace(microsecond=0)
            is_day = at.time() == time() and is_datetime(shown.number_format.lower()) == 'date'
            return at.date().isoformat() if is_day else at.isoformat(' ')
        case date() | time():
            return value.isoformat()
        case timedelta():
            return f'{value.total_seconds():.15g}s'
    return str(value).strip()
