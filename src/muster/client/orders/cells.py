# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Recognises what spreadsheets and their users add to a list, or take away from it."""

from __future__ import annotations

import re

from muster.runtime.files.table import plain_digits

_SHORTENED = re.compile(r'-?\d(?:[.,](\d+))?e\+(\d{2,3})', re.IGNORECASE)
SHORTENS_FROM = 11
"""The exponent from which a spreadsheet writes only the first digits of a number."""
_TOTAL = re.compile(
    r'(?:(?:grand |sub-? ?)?tota(?:ls?|al|le)|sum|summe|gesamt\w*|ergebnis|somme|suma|summa|razem'
    r'|yhteensä|celkem|итого|всего|合计|总计|合計|集計|합계)\s*[:\uff1a]?',
    re.IGNORECASE,
)
_BRACKETED = re.compile(r'[(\[]\s*(.*?)\s*[)\]]')
DURATIONS = {'s': 1.0, 'sec': 1.0, 'ms': 1e-3, 'min': 60.0, 'h': 3600.0, 'd': 86400.0}
LENGTHS = {'m': 1.0, 'cm': 0.01, 'mm': 0.001}
ANGLES = {'rad': 1.0, 'deg': 0.017453292519943295, '°': 0.017453292519943295}
ENERGIES = {'j': 1.0, 'kj': 1000.0, 'wh': 3600.0}
_UNITS = {*DURATIONS, *LENGTHS, *ANGLES, *ENERGIES, 'kg', 'g', 't', 'l', 'pcs', '%', '°c', 'm/s'}


def check_digits(cell: str) -> None:
    """Raise ValueError for a long number, such as an id, of which only the beginning is left."""
    number = _SHORTENED.fullmatch(plain_digits(cell))
    if number and len(number[1] or '') < int(number[2]) >= SHORTENS_FROM:
        raise ValueError(
            'a spreadsheet has dropped its last digits; format the column as text, and enter the '
            'whole number again'
        )


def is_total(cell: str) -> bool:
    """Whether a cell is the caption of a row of sums."""
    return _TOTAL.fullmatch(cell) is not None


def units_of(cells: list[str]) -> dict[int, str] | None:
    """Return the unit of each column by its index, or None if this is no row of units."""
    units = {}
    for index, cell in enumerate(cells):
        bracketed = _BRACKETED.fullmatch(cell)
        unit = (bracketed[1] if bracketed else cell).lower()
        if unit.strip('-'):
            if not (bracketed or unit in _UNITS):
                return None
            units[index] = unit
    return units
