# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A table of many rows that looks like rich's own, and is drawn in a fraction of the time.

rich lays out each cell as a document of its own, which takes a millisecond for a row of tasks.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import cast

from rich import box
from rich.console import Console, ConsoleOptions, RenderResult
from rich.segment import Segment
from rich.table import Table
from rich.text import Text

GAP = 3
"""Characters between two columns."""


class LongTable(Table):
    """Its cells are `Text` of one style. Where more than the last column must wrap, or a cell has
    control characters, rich draws it."""

    def __init__(self) -> None:
        super().__init__(box=box.SIMPLE_HEAD, pad_edge=False, expand=False)

    def __rich_console__(self, console: Console, options: ConsoleOptions) -> RenderResult:
        columns = [
            [Text(str(one.header), 'table.header'), *cast(Iterator[Text], one.cells)]
            for one in self.columns
        ]
        widths = [max(cell.cell_len for cell in column) for column in columns]
        left = options.max_width - sum(widths[:-1]) - GAP * (len(widths) - 1) - 2
        wrapping = [
            n for n, one in zip(widths[:-1], self.columns, strict=False) if not one.no_wrap
        ]
        can_wrap = not self.columns[-1].no_wrap and left > max(wrapping, default=0) + 1
        is_plain = all(cell.plain.isprintable() for column in columns for cell in column)
        if options.ascii_only or not is_plain or (widths[-1] > left and not can_wrap):
            yield from super().__rich_console__(console, options)
            return
        widths[-1] = min(widths[-1], left)
        inner = sum(widths) + GAP * (len(widths) - 1)
        head, *rows = zip(*columns, strict=True)
        yield Segment(f' {" " * inner} \n')
        yield from self._row(console, head, widths)
        yield Segment(f' {box.SIMPLE_HEAD.head_row_horizontal * inner} \n')
        for row in rows:
            yield from self._row(console, row, widths)
        yield Segment(f' {" " * inner} \n')

    def _row(
        self, console: Console, cells: Sequence[Text], widths: Sequence[int]
    ) -> Iterator[Segment]:
        *firsts, last = cells
        lines: Sequence[Text] = [last]
        if last.cell_len > widths[-1]:
            lines = list(last.wrap(console, widths[-1], overflow=self.columns[-1].overflow))
        for line in lines:
            before = ' '
            for cell, width, column in zip((*firsts, line), widths, self.columns, strict=True):
                spare = ' ' * (width - cell.cell_len)
                text = spare + cell.plain if column.justify == 'right' else cell.plain + spare
                yield Segment(before)
                yield Segment(text, console.get_style(cell.style) if cell.style else None)
                before = ' ' * GAP
            yield Segment(' \n')
            firsts = [Text()] * len(firsts)
