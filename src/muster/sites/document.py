# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads the YAML, JSON and XML files of other tools into elements that know their own location.

Scalars stay text until an importer asks for a number, so that names such as `007` or `no` are
kept as written. Every error names the element.
"""

from __future__ import annotations

import codecs
import json
import math
import re
import warnings
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path
from typing import Any, NoReturn
from xml.etree.ElementTree import Element as XmlElement

from muster.core.types import ConfigurationError
from muster.runtime.files.limits import MAX_MISTAKES
from muster.runtime.files.robots.templates import MissingForXacroError, expand_xml
from muster.runtime.files.robots.xml_file import parse_xml
from muster.runtime.files.text_file import InputWarning, decode, read_bytes
from muster.runtime.files.yaml_document import parse_yaml, repeated_keys

MAX_NUMBER = 1e12
"""No coordinate is larger in any unit, and products of such numbers stay finite."""
NULLS = (None, '', '~', 'null', 'Null', 'NULL')
FLAGS = {'true': True, 'yes': True, 'on': True, '1': True}
FLAGS |= {'false': False, 'no': False, 'off': False, '0': False}
SURROGATE = re.compile('[\ud800-\udfff]')


@dataclass(slots=True)
class Element:
    """A value in a document. A missing field is an element whose value is None."""

    value: Any
    path: str = ''

    def __bool__(self) -> bool:
        return (
            bool(self.value) if isinstance(self.value, (list, dict)) else self.value not in NULLS
        )

    def __getitem__(self, key: str | int) -> Element:
        if isinstance(key, int):
            values = self._container(list, 'a list')
            return Element(values[key] if key < len(values) else None, f'{self.path}[{key}]')
        path = f'{self.path}.{key}' if self.path else key
        return Element(self._container(dict, 'a set of fields').get(key), path)

    def entries(self) -> list[Element]:
        """The elements of a list; none if it is missing."""
        return [self[index] for index in range(len(self._container(list, 'a list')))]

    def fields(self) -> dict[str, Element]:
        """The fields of a mapping; none if it is missing."""
        return {key: self[key] for key in self._container(dict, 'a set of fields')}

    def text(self, default: str | None = None) -> str:
        """The value as written. Without a default, it must not be empty."""
        if self.value in (None, ''):
            return self._missing() if default is None else default
        if isinstance(self.value, (list, dict)):
            self.fail('must be a single value, but is a list or has fields')
        if SURROGATE.search(str(self.value)):
            self.fail('contains half of a Unicode character; retype it')
        return str(self.value)

    def number(self, default: float | None = None) -> float:
        """A finite number."""
        if self.value in NULLS:
            return self._missing() if default is None else default
        text = self.text()
        try:
            number = float(text)
        except ValueError:
            self.fail(f'is {text[:40]!r}, but must be a number, such as 1.5')
        if not math.isfinite(number) or abs(number) > MAX_NUMBER:
            self.fail(f'is {text[:40]}, but must be a finite number below {MAX_NUMBER:g}')
        return number

    def positive(self, default: float | None = None) -> float:
        """A number above zero."""
        number = self.number(default)
        if number <= 0:
            self.fail(f'is {number:g}, but must be greater than 0')
        return number

    def integer(self, default: int | None = None) -> int:
        """A whole number."""
        number = self.number(default)
        if number != int(number):
            self.fail(f'is {number:g}, but must be a whole number')
        return int(number)

    def flag(self, default: bool = False) -> bool:
        """True or false, in any of YAML's spellings."""
        if self.value in NULLS:
            return default
        word = self.text().strip().lower()
        if word not in FLAGS:
            self.fail(f'is {word[:40]!r}, but must be true or false')
        return FLAGS[word]

    def fail(self, cause: str) -> NoReturn:
        """Raise a ConfigurationError about this element."""
        raise ConfigurationError(f'{self.path or "the file"}: {cause}')

    def _missing(self) -> NoReturn:
        self.fail('is missing; add it')

    def _container(self, kind: type, description: str) -> Any:
        if isinstance(self.value, kind):
            return self.value
        if self:
            self.fail(f'must be {description}')
        return kind()


def read_document(path: Path) -> Element | XmlElement:
    """Parse a file as XML, JSON or YAML, according to its first character."""
    data = read_bytes(path)
    if data.removeprefix(codecs.BOM_UTF8).lstrip().startswith(b'<'):
        return _xml(_expanded(data, path))
    if data.startswith((b'\x89PNG', b'P5\n', b'P5\r', b'P2\n', b'P2\r')):
        raise ConfigurationError(
            'is an image, which has no scale; give the map YAML that names it'
        )
    text = decode(data, str(path))
    if text.lstrip().startswith('<'):
        expanded = _expanded(data, path)
        return _xml(text.lstrip() if expanded is data else expanded)
    if re.match(r'\s*\(\s*format_version\s*:', text):
        raise ConfigurationError(
            "is in the RON format of early versions of RMF's site editor; have that editor save "
            'it as a .site.json file, or export a navigation graph'
        )
    is_named_json = path.suffix.lower() in ('.json', '.geojson')
    if text.strip() and (is_named_json or text.lstrip().startswith(('{', '['))):
        try:
            return Element(
                json.loads(text, parse_int=str, parse_float=str, object_pairs_hook=_unique)
            )
        except RecursionError as error:
            raise ConfigurationError('is nested too deeply to be a site') from error
        except json.JSONDecodeError as error:
            if path.suffix.lower() not in ('.yaml', '.yml'):
                raise ConfigurationError(
                    f'line {error.lineno}, column {error.colno}: is not valid JSON: {error.msg}'
                ) from error
    document = parse_yaml(text)
    # Site editors write some keys twice with the same value, which is harmless.
    if document.contradicts_itself:
        raise ConfigurationError('\n'.join(repeated_keys(text)[:MAX_MISTAKES]))
    return Element(document.value)


def _unique(pairs: Iterable[tuple[Any, Any]]) -> dict[str, Any]:
    fields: dict[str, Any] = {}
    for key, value in pairs:
        if not isinstance(key, str) or SURROGATE.search(key):
            raise ConfigurationError('the name of a field must be plain text')
        if key in fields and fields[key] != value:
            raise ConfigurationError(f'{key!r} is given twice; remove one')
        fields[key] = value
    return fields


def _xml(data: bytes | str) -> XmlElement:
    """Without the prefixes of tags."""
    root = parse_xml(data)
    for element in root.iter():
        element.tag = element.tag.rpartition(':')[2]
    return root


def _expanded(data: bytes, path: Path) -> bytes:
    """Expand a template. One that needs something absent is read as it stands, with a warning."""
    try:
        return expand_xml(data, path)
    except MissingForXacroError as error:
        cause = str(error).partition(';')[0]
        warnings.warn(
            f'{path}: {cause}, so the obstacles that its macros would add are missing; source its '
            'workspace, or expand it with `xacro` and give the result',
            InputWarning,
            stacklevel=2,
        )
        return re.sub(rb'<xacro:include\b[^>]*/>', b'', data)
