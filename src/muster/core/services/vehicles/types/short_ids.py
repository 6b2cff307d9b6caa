# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Ids for vehicles that take only short ones, or only digits.

Such an id has nine digits at most, so that it fits a controller's 32-bit integer. Its first digit
says what it names, so two ids of different kinds are never equal.
"""

from __future__ import annotations

import enum
import zlib

FEWEST_DIGITS, MOST_DIGITS = 6, 9
LONGEST_ID = 100
"""Characters that the usual ids of orders and actions stay within."""


class IdKind(enum.IntEnum):
    """The first digit of a short id."""

    ORDER = 1
    ACTION = 2
    CANCELLATION = 3
    INSTANT_ACTION = 4
    NODE = 5
    EDGE = 6


def short_id(kind: IdKind, source: str | int, digits: int) -> str:
    """The id that stands for a name or a count. It is the same on every member."""
    number = source if isinstance(source, int) else zlib.crc32(source.encode())
    return f'{kind.value}{number % 10 ** (digits - 1):0{digits - 1}}'


def is_short_order(order_id: str) -> bool:
    """Whether an id has the form that `short_id` gives to orders."""
    is_number = order_id.isascii() and order_id.isdecimal()
    return is_number and order_id[0] == '1' and FEWEST_DIGITS <= len(order_id) <= MOST_DIGITS
