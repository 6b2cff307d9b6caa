# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Recognises the encoding of an order list, which Excel saves in the code page of its computer.

chardet is shown only the distinct cells that are not ASCII, since headings and the names of skills
make every short list look English. Its confidence is low for all short texts, so what counts is
the margin over the best reading that differs.
"""

from __future__ import annotations

import json
import re

from muster.core.types import ConfigurationError

WESTERN = 'cp1252'
CODE_PAGES = (
    *(f'cp{number}' for number in (*range(1250, 1258), 850, 874, 932, 949, 950)),
    *('gb18030', 'mac_roman'),
)
SURE, SURE_IF_WESTERN = 2.0, 1.25
"""Factors by which a reading must be likelier than any other."""
_CELLS = re.compile(rb'[^\t\r\n,;"]+')
MOST_BYTES = 20_000
MOST_LIKE_UTF8 = 0.05
"""Share of the cells in a code page that may be valid UTF-8 by chance."""


def encoding_of(data: bytes) -> str:
    """The encoding of a list, or '' for Windows-1252; ConfigurationError if several fit."""
    unicode = json.detect_encoding(data)
    if unicode != 'utf-8' or _reading(data, unicode) is not None:
        return unicode
    import chardet

    cells = b'\n'.join(x for x in dict.fromkeys(_CELLS.findall(data)) if not x.isascii()) + b'\n'
    is_utf8 = [_reading(one, 'utf-8') is not None for one in cells.splitlines()]
    if sum(is_utf8) > MOST_LIKE_UTF8 * len(is_utf8):
        raise ConfigurationError(
            'is partly UTF-8 and partly not; save it as "CSV UTF-8", or give its --encoding'
        )
    found = chardet.detect_all(
        cells,
        ignore_threshold=True,
        max_bytes=MOST_BYTES,
        compat_names=False,
        include_encodings=CODE_PAGES,
    )
    readings: dict[str, tuple[str, float]] = {}
    for one in found:
        if (name := one['encoding']) and (text := _reading(cells, name)):
            readings.setdefault(text, (name, one['confidence']))
    if not readings:
        raise ConfigurationError('is no text; save it as "CSV UTF-8"')
    (best, (name, confidence)), *others = readings.items()
    is_western = best == _reading(cells, WESTERN)
    margin = SURE_IF_WESTERN if is_western else SURE
    if others and confidence < margin * others[0][1][1]:
        choices = (f'{one} ({text.splitlines()[0][:30]})' for text, (one, _) in readings.items())
        raise ConfigurationError(
            'is not UTF-8, and its code page is not certain; save it as "CSV UTF-8", or give '
            f'--encoding with one of {", ".join(list(choices)[:4])}'
        )
    return '' if is_western else name


def _reading(data: bytes, encoding: str) -> str | None:
    try:
        return data.decode(encoding)
    except UnicodeDecodeError:
        return None
