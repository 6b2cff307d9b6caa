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
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path
from typing import Any, NoReturn
from xml.etree.ElementTree import Element as XmlElement
from xml.etree.ElementTree import TreeBuilder
from xml.parsers import expat

import yaml

from muster.core.types import ConfigurationError

MAX_BYTES = 200_000_000
MAX_DEPTH = 64
MAX_NUMBER = 1e12
"""No coordinate is larger in any unit, and products of such numbers stay finite."""
NULLS = (None, '', '~', 'null', 'Null', 'NULL')
FLAGS = {'true': True, 'yes': True, 'on': True, '1': True}
FLAGS |= {'false': False, 'no': False, 'off': False, '0': False}
YAML_REMEDIES = {
    '\t': 'replace tabs by spaces',
    '\xa0': 'replace the no-break space by an ordinary one',
    '```': 'remove the Markdown fence',
}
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
    try:
        with path.open('rb') as file:
            data = file.read(MAX_BYTES + 1)
    except OSError as error:
        raise ConfigurationError(f'cannot be read ({error.strerror}); check the name') from error
    if len(data) > MAX_BYTES:
        raise ConfigurationError(f'is larger than {MAX_BYTES // 10**6} MB; split the site')
    if data.removeprefix(codecs.BOM_UTF8).lstrip().startswith(b'<'):
        return _xml(data.removeprefix(codecs.BOM_UTF8).lstrip())
    if data.startswith((b'\x89PNG', b'P5\n', b'P5\r', b'P2\n', b'P2\r')):
        raise ConfigurationError(
            'is an image, which has no scale; give the map YAML that names it'
        )
    text = _decoded(data)
    if text.lstrip().startswith('<'):
        return _xml(text.lstrip())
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
    try:
        return Element(_yaml(text))
    except yaml.YAMLError as error:
        raise ConfigurationError(_yaml_problem(error, text)) from error


def _yaml_problem(error: yaml.YAMLError, text: str) -> str:
    """The line and the cause, with a remedy for characters that cannot be seen."""
    mark = getattr(error, 'problem_mark', None)
    if mark is None:
        return f'is not valid YAML: {" ".join(str(error).split())}'
    nearby = ''.join(text.splitlines()[max(mark.line - 1, 0) : mark.line + 1])
    remedy = next((f'; {how}' for odd, how in YAML_REMEDIES.items() if odd in nearby), '')
    problem = getattr(error, 'problem', '')
    return f'line {mark.line + 1}, column {mark.column + 1}: is not valid YAML: {problem}{remedy}'


def _decoded(data: bytes) -> str:
    is_utf16 = data.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    try:
        return data.decode('utf-16' if is_utf16 else 'utf-8-sig')
    except UnicodeDecodeError as error:
        line = data.count(b'\n', 0, error.start) + 1
        raise ConfigurationError(f'line {line}: is not UTF-8 text; save it as UTF-8') from error


def _unique(pairs: Iterable[tuple[Any, Any]], where: str = '') -> dict[str, Any]:
    fields: dict[str, Any] = {}
    for key, value in pairs:
        if not isinstance(key, str) or SURROGATE.search(key):
            raise ConfigurationError(f'{where}the name of a field must be plain text')
        if key in fields and fields[key] != value:
            raise ConfigurationError(f'{where}{key!r} is given twice; remove one')
        fields[key] = value
    return fields


def _yaml(text: str) -> Any:
    """Built from parser events, because libyaml's composer overflows the stack on deep nesting."""
    open_nodes: list[tuple[Any, list[Any]]] = [(None, [])]
    anchors: dict[str, Any] = {}
    for event in yaml.parse(text, getattr(yaml, 'CBaseLoader', yaml.BaseLoader)):
        start: Any = event
        if isinstance(event, yaml.CollectionStartEvent):
            if len(open_nodes) > MAX_DEPTH:
                raise ConfigurationError(f'{_line(event)}is nested too deeply to be a site')
            open_nodes.append((event, []))
            continue
        if isinstance(event, yaml.CollectionEndEvent):
            start, items = open_nodes.pop()
            is_mapping = isinstance(event, yaml.MappingEndEvent)
            value: Any = _mapping(items, _line(start)) if is_mapping else items
        elif isinstance(event, yaml.ScalarEvent):
            value = event.value
        elif isinstance(event, yaml.AliasEvent):
            if event.anchor not in anchors:
                raise ConfigurationError(f'{_line(event)}*{event.anchor} names no anchor; add it')
            value = anchors[event.anchor]
        else:
            continue
        if start.anchor:
            anchors[start.anchor] = value
        open_nodes[-1][1].append(value)
    documents = [one for one in open_nodes[0][1] if one != '']
    if len(documents) > 1:
        raise ConfigurationError('holds several YAML documents; keep one per file')
    return documents[0] if documents else None


def _mapping(items: list[Any], where: str) -> dict[str, Any]:
    fields = _unique(zip(items[::2], items[1::2], strict=True), where)
    merged = fields.pop('<<', [])
    for other in merged if isinstance(merged, list) else [merged]:
        if isinstance(other, dict):
            fields = other | fields
    return fields


def _line(event: Any) -> str:
    return f'line {event.start_mark.line + 1}: '


def _xml(data: bytes | str) -> XmlElement:
    """Refuses entity declarations, so nothing is expanded or fetched."""

    def refuse(*_: object) -> NoReturn:
        raise ConfigurationError('declares XML entities, which are not read; remove the DOCTYPE')

    builder = TreeBuilder()
    parser = expat.ParserCreate()
    parser.EntityDeclHandler = refuse
    parser.StartElementHandler = lambda tag, fields: builder.start(tag.split(':')[-1], fields)
    parser.EndElementHandler = lambda tag: builder.end(tag.split(':')[-1])
    try:
        parser.Parse(data, True)
    except (expat.ExpatError, LookupError, ValueError) as error:
        raise ConfigurationError(f'is not valid XML: {error}') from error
    return builder.close()
