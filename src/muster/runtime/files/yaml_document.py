# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Parses YAML into mappings, lists and text, and finds the line of each value.

Scalars stay text, because only the reader knows whether `007` is a name or a number. The values
are built from libyaml's parser events: the loaders of PyYAML and ruamel.yaml take over ten times
as long for a large world, or overflow the C stack on deeply nested input.

Errors are ConfigurationErrors that do not name the file: callers add that.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

import yaml

from muster.core.types import ConfigurationError
from muster.runtime.files.limits import MAX_DEPTH, MAX_ENTRIES, MAX_ITEMS, alias_limit

Location = tuple[str | int, ...]
"""The keys and indices that lead to a value."""

_Parser = getattr(yaml, 'CBaseLoader', yaml.BaseLoader)
_STANDARD = 'tag:yaml.org,2002:'
_TAGS = {
    '!',
    *(
        _STANDARD + one
        for one in ['str', 'int', 'float', 'bool', 'null', 'map', 'seq', 'timestamp']
    ),
}
_MERGE = '<<'
_REMEDIES = {
    '\t': 'replace tabs by spaces',
    '\xa0': 'replace the no-break space by an ordinary one',
    '```': 'remove the Markdown fence',
}


class Quoted(str):
    """A scalar that was written in quotes or as a block, so it is text whatever it looks like."""

    __slots__ = ()


@dataclass
class Document:
    """A parsed YAML text."""

    text: str
    value: Any = None
    """None for an empty text."""
    repeats_keys: bool = False
    contradicts_itself: bool = False
    """A repeated key has different values."""


def parse_yaml(text: str) -> Document:
    """Parse a text with one YAML document, within the limits."""
    if text.count('\n') + text.count(',') > MAX_ENTRIES:
        raise ConfigurationError(
            f'has more lines and commas than the limit of {MAX_ENTRIES:,}; split it'
        )
    for name, most in MAX_ITEMS.items():
        if _block_length(text, name) > most:
            raise ConfigurationError(too_many(name))
    document, parser = Document(text), _Parser(text)
    try:
        _build(parser, document)
    except yaml.YAMLError as error:
        raise ConfigurationError(_syntax_problem(error, text)) from error
    finally:
        parser.dispose()
    return document


def too_many(name: str) -> str:
    """The message for a top-level field with more items than its limit."""
    return f'{name}: there are more than the limit of {MAX_ITEMS[name]:,} {name}; split the file'


def _block_length(text: str, name: str) -> int:
    """The items of a top-level field in block style. Parsing them would take seconds."""
    start = re.search(rf'^{name}: *(?:#.*)?\n(?: *(?:#.*)?\n)*( *)(- )?', text, re.M)
    if start is None or not (start[1] or start[2]):
        return 0
    end = re.compile(r'\n[^\s#-]').search(text, start.end())
    item = re.compile(rf'\n{start[1]}' + ('- ' if start[2] else r'[^\s#:}]'))
    return 1 + len(item.findall(text, start.end(), end.start() if end else len(text)))


def _build(parser: Any, document: Document) -> None:
    documents: list[Any] = []
    items = documents
    """Of the innermost open collection; a mapping's keys and values alternate."""
    outer: list[tuple[list[Any], Any, int]] = []
    anchors: dict[str, tuple[Any, int]] = {}
    """The value, and the characters that it stands for."""
    expanded, limit = 0, alias_limit(len(document.text))
    while (event := parser.get_event()) is not None:
        kind, start, expanded_before = type(event), event, expanded
        if kind is yaml.ScalarEvent:
            value: Any = event.value if event.implicit[0] else _tagged_or_quoted(event)
        elif kind is yaml.MappingStartEvent or kind is yaml.SequenceStartEvent:
            if len(outer) >= MAX_DEPTH:
                raise _error(event, f'is nested deeper than the limit of {MAX_DEPTH} levels')
            _check_tag(event)
            outer.append((items, event, expanded))
            items = []
            continue
        elif kind is yaml.MappingEndEvent or kind is yaml.SequenceEndEvent:
            value = items
            items, start, expanded_before = outer.pop()
            if kind is yaml.MappingEndEvent:
                value = _mapping(value, start, document)
        elif kind is yaml.AliasEvent:
            if event.anchor not in anchors:
                raise _error(event, f'*{event.anchor} names no anchor; add it, or quote the text')
            value, characters = anchors[event.anchor]
            expanded += characters
            if expanded > limit:
                cause = f'aliases stand for more than the limit of {limit:,} characters'
                raise _error(event, f'{cause}; nest fewer of them')
            items.append(value)
            continue
        else:
            continue
        if start.anchor is not None:
            written = event.end_mark.index - start.start_mark.index
            anchors[start.anchor] = value, written + expanded - expanded_before
        items.append(value)
    documents = [one for one in documents if one != '']
    if len(documents) > 1:
        raise ConfigurationError('holds several YAML documents; keep one per file')
    document.value = documents[0] if documents else None


def _tagged_or_quoted(event: Any) -> str:
    _check_tag(event)
    return Quoted(event.value) if event.tag in (None, f'{_STANDARD}str') else str(event.value)


def _check_tag(event: Any) -> None:
    if event.tag is not None and event.tag not in _TAGS:
        raise _error(event, f'the tag {event.tag} is not supported; remove it, or quote the text')


def _mapping(items: list[Any], start: Any, document: Document) -> dict[str, Any]:
    keys, values = items[::2], items[1::2]
    try:
        mapping = dict(zip(keys, values, strict=True))
    except TypeError:
        raise _error(start, 'a key is a list or a mapping; put it in quotes') from None
    if len(mapping) == len(keys) and _MERGE not in mapping:
        return mapping
    merged: dict[str, Any] = {}
    own: dict[str, Any] = {}
    for key, value in zip(keys, values, strict=True):
        if key == _MERGE and type(key) is str:
            for source in value[::-1] if isinstance(value, list) else [value]:
                if not isinstance(source, dict):
                    raise _error(start, '<< must be followed by a mapping or a list of them')
                merged |= source
            continue
        if key in own:
            document.repeats_keys = True
            document.contradicts_itself |= own[key] != value
        own[key] = value
    return merged | own


def _error(event: Any, cause: str) -> ConfigurationError:
    return ConfigurationError(f'line {event.start_mark.line + 1}: {cause}')


def _syntax_problem(error: yaml.YAMLError, text: str) -> str:
    """The line and the cause, with a remedy for characters that cannot be seen."""
    mark = getattr(error, 'problem_mark', None)
    if mark is None:
        odd = yaml.reader.Reader.NON_PRINTABLE.search(text)
        if odd is None:
            return f'is not valid YAML: {" ".join(str(error).split())}'
        line = text.count('\n', 0, odd.start()) + 1
        return f'line {line}: is not valid YAML: remove the invisible character {odd[0]!a}'
    nearby = ''.join(text.splitlines()[max(mark.line - 1, 0) : mark.line + 1])
    remedy = next((f'; {how}' for odd, how in _REMEDIES.items() if odd in nearby), '')
    problem = getattr(error, 'problem', '')
    return f'line {mark.line + 1}, column {mark.column + 1}: is not valid YAML: {problem}{remedy}'


@dataclass
class _Open:
    """A collection whose end has not been read."""

    location: Location
    is_mapping: bool
    count: int = 0
    key: str = ''
    keys: dict[str, int] = field(default_factory=dict)


def _entries(text: str) -> Iterator[tuple[Location, int, int]]:
    """Every key and list item with its line, and the line where the key stood before, or 0."""
    stack: list[_Open] = []
    for event in yaml.parse(text, _Parser):
        if isinstance(event, yaml.CollectionEndEvent):
            stack.pop()
        if not isinstance(event, yaml.NodeEvent):
            continue
        location: Location = ()
        if stack:
            parent, line = stack[-1], event.start_mark.line + 1  # type: ignore[union-attr]
            if not parent.is_mapping:
                location = (*parent.location, parent.count)
                yield location, line, 0
            elif parent.count % 2 == 0:
                parent.key = getattr(event, 'value', _MERGE)
                before = 0 if parent.key == _MERGE else parent.keys.get(parent.key, 0)
                parent.keys[parent.key] = line
                yield (*parent.location, parent.key), line, before
            else:
                location = (*parent.location, parent.key)
            parent.count += 1
        if isinstance(event, yaml.CollectionStartEvent):
            stack.append(_Open(location, isinstance(event, yaml.MappingStartEvent)))


def lines_of(text: str) -> dict[str, int]:
    """The line of every key and list item of a valid text, by its `dotted` location."""
    return {dotted(location): line for location, line, _ in _entries(text)}


def repeated_keys(text: str) -> list[str]:
    """A message for each key that stands twice in one mapping of a valid text."""
    return [
        f'{dotted(location)}: is given twice, in lines {before} and {line}; remove one, or merge '
        'them'
        for location, line, before in _entries(text)
        if before
    ]


def dotted(location: Location) -> str:
    """`('robots', 2, 'squad')` as people write it: `robots[2].squad`."""
    text = ''
    for part in location:
        text += f'[{part}]' if isinstance(part, int) else f'.{part}' if text else part
    return text or 'the file'
