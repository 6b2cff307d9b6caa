# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads a user's file as text, in whichever encoding an editor saved it."""

from __future__ import annotations

import json
import re
import warnings
from pathlib import Path

from muster.core.types import ConfigurationError
from muster.runtime.files.limits import MAX_BYTES

WESTERN = 'Windows-1252'
CODE_PAGES = (
    *(f'cp{number}' for number in (*range(1250, 1258), 850, 874, 932, 949, 950)),
    *('gb18030', 'mac_roman'),
)
"""Those in which Excel saves CSV."""
SURE = 2.0
"""Factor by which a reading must be likelier than any other, unless it is usual Western text."""
IF_WESTERN, UNLIKELY = 1.5, 0.25
"""Weights of chardet's confidence."""
FEWEST_BYTES = 5
"""Distinct ones by which a single word can show a code page other than the Western one."""
MOST_BYTES = 20_000
MOST_LIKE_UTF8 = 0.05
"""Share of the cells in a code page that may be valid UTF-8 by chance."""
_UNLIKELY = re.compile(
    r'[a-z][\u0370-\u06ff]|[\u0370-\u06ff][a-z]|[a-z][À-ÖØ-Þ]|[À-ÿ]{4}|[\u2500-\u25ff\uff61-\uff9f]'
    r'|[a-zA-Z][^\w\0-\x7f\xa0’´–—…°®™»×][a-z]|[ƒª¹³¿¼¾£¯][a-zA-Z]|[ðþÐÞ]|iæ\b|ñ(?![aeiouáéíóú])'
    r'|[a-zA-Z][\u2e80-\U0002ffff][a-z]|[a-zA-Z][ŽŠŸ”][a-zà-ÿ]|aáe'
)
"""Marks of a wrong code page that chardet misses in a short text, such as two scripts or a symbol
within a word."""
_CELLS = re.compile(rb'[^\t\r\n,;:"]+')
_STATED = re.compile(rb'#[^\r\n]*?coding[:=] *([\w-]+)')
_FIRST_LINE = 'begin it with the line `# encoding: {}`'
_DOS_END = '\x1a'


class InputWarning(UserWarning):
    """Input was accepted, but probably does not mean what its author wanted."""


def warn(message: str) -> None:
    """Issue an `InputWarning`."""
    warnings.warn(message, InputWarning, stacklevel=2)


def read_bytes(path: Path) -> bytes:
    """The content of a file. The ConfigurationError does not name the file: callers add that."""
    try:
        with path.open('rb') as file:
            data = file.read(MAX_BYTES + 1)
    except OSError as error:
        raise ConfigurationError(f'cannot be read ({error.strerror}); check the name') from error
    if len(data) > MAX_BYTES:
        raise ConfigurationError(f'is larger than the limit of {MAX_BYTES // 10**6} MB; split it')
    return data


def decode(data: bytes, name: str, encoding: str = '', how_to_state: str = _FIRST_LINE) -> str:
    """Text with `\\n` line ends, from the given encoding, from Unicode, or from a code page.

    A code page is that of a first line such as `# encoding: cp1250`, or else is recognised, with a
    warning. If it is not certain, the ConfigurationError ends with the advice `how_to_state`.
    """
    text = _read_as(data, encoding or json.detect_encoding(data))
    if text is None and not encoding:
        stated = _STATED.match(data)
        encoding = stated[1].decode() if stated else _code_page(data, name, how_to_state)
        text = _read_as(data, encoding)
    if text is None:
        raise ConfigurationError(
            f'line {_first_bad_line(data, encoding)}: is not {encoding} text; save it as UTF-8'
        )
    return text.replace('\r\n', '\n').replace('\r', '\n').lstrip('\ufeff').rstrip(_DOS_END)


def _code_page(data: bytes, name: str, how_to_state: str) -> str:
    """Ask chardet, and show it only the distinct cells that are not ASCII: keys and headings make
    every short file look English. Its confidence is low for all short texts, so what counts is the
    margin over the next reading."""
    import chardet

    line = _first_bad_line(data, 'utf-8')
    cells = [one for one in dict.fromkeys(_CELLS.findall(data)) if not one.isascii()]
    in_utf8 = sum(_read_as(one, 'utf-8') is not None for one in cells)
    if b'\0' in data or in_utf8 > MOST_LIKE_UTF8 * len(cells):
        raise ConfigurationError(
            f'line {line}: is not UTF-8 text; save it as UTF-8, or {how_to_state.format("NAME")}'
        )
    sample = b'\n'.join(cells) + b'\n'
    western, readings = _read_as(sample, WESTERN), {}
    for one in chardet.detect_all(
        sample, True, max_bytes=MOST_BYTES, compat_names=False, include_encodings=CODE_PAGES
    ):
        if (
            one['encoding']
            and (text := _read_as(sample, one['encoding']))
            and text not in readings
        ):
            weight = UNLIKELY if _UNLIKELY.search(text) else IF_WESTERN if text == western else 1
            readings[text] = (
                one['confidence'] * weight,
                WESTERN if text == western else one['encoding'],
            )
    ranked = sorted(((*one, text) for text, one in readings.items()), reverse=True)
    if not ranked:
        raise ConfigurationError(f'line {line}: is not UTF-8 text; save it as UTF-8')
    (score, found, text), *others = ranked
    is_unlikely = _UNLIKELY.search(text) is not None
    is_ahead = score >= SURE * others[0][0] if others else not is_unlikely
    runs = set(re.findall(rb'[\x80-\xff]+', sample))
    is_enough = len(runs) > 1 or len(set(*runs)) >= FEWEST_BYTES
    is_sure = (is_ahead or not is_unlikely) if found == WESTERN else (is_ahead and is_enough)
    if not is_sure:
        choices = ', '.join(
            f'{x} ({text.splitlines()[0].strip()[:30]})' for _, x, text in ranked[:4]
        )
        raise ConfigurationError(
            f'line {line}: is not UTF-8, and may be {choices}; save it as UTF-8, or '
            + how_to_state.format(found)
        )
    warn(f'{name}: is not UTF-8 (line {line}) and was read as {found}; save it as UTF-8')
    return found


def _read_as(data: bytes, encoding: str) -> str | None:
    try:
        return data.decode(encoding)
    except UnicodeError:
        return None
    except LookupError:
        raise ConfigurationError(f'the encoding {encoding} is not known; try cp1250') from None


def _first_bad_line(data: bytes, encoding: str) -> int:
    return data.decode(encoding, 'replace').partition('\ufffd')[0].count('\n') + 1
