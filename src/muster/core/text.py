# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Makes text from users and peers safe to show."""

from __future__ import annotations

_PICTURES = 0x2400
_REPLACEMENTS = {
    **{code: _PICTURES + code for code in range(0x20) if chr(code) not in '\t\n'},
    **dict.fromkeys(range(0x7F, 0xA0), 0xFFFD),
    # Overrides of the writing direction would reorder the rest of a line.
    **dict.fromkeys((*range(0x202A, 0x202F), *range(0x2066, 0x206A)), 0xFFFD),
}


def printable(text: str) -> str:
    """Text of the same length with a symbol for each control character but tab and line feed."""
    return text if text.isprintable() else text.translate(_REPLACEMENTS)


def no_such_robot(robot: str) -> str:
    """Why nothing can be asked of a robot that nobody knows."""
    return f'there is no robot {robot!r} in the team; `muster status` lists them'
