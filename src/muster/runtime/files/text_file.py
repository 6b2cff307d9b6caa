# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads a user's file as text, in whichever encoding an editor saved it."""

from __future__ import annotations

import json
import warnings
from pathlib import Path

from muster.core.types import ConfigurationError
from muster.runtime.files.limits import MAX_BYTES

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


def decode(data: bytes, name: str, encoding: str = '') -> str:
    """Text with `\\n` line ends from the given encoding, or from UTF-8, UTF-16, UTF-32 or, with a
    warning, Windows-1252. No other code page is guessed: all robots must read a site alike."""
    try:
        text = data.decode(encoding or json.detect_encoding(data))
    except UnicodeDecodeError as error:
        line = data.count(b'\n', 0, error.start) + 1
        text = '' if encoding else _windows_text(data)
        if not text:
            kind = encoding or 'UTF-8'
            raise ConfigurationError(
                f'line {line}: is not {kind} text; save it as UTF-8'
            ) from None
        warn(f'{name}: is not UTF-8 (line {line}) and was read as Windows-1252; save it as UTF-8')
    return text.replace('\r\n', '\n').replace('\r', '\n').lstrip('\ufeff').rstrip(_DOS_END)


def _windows_text(data: bytes) -> str:
    """Empty for binary data, and for a file that has UTF-8 characters in other places."""
    if b'\0' in data or not data.decode(errors='ignore').isascii():
        return ''
    try:
        return data.decode('cp1252')
    except UnicodeDecodeError:
        return ''
