# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Builds Python values from libyaml's events.

PyYAML's own loaders take ten times as long for a large world, or overflow the C stack on deeply
nested input. This builds the same values as its safe loader, without recursion.
"""

from __future__ import annotations

from typing import Any

import yaml

MOST_DEPTH = 64
_Loader = getattr(yaml, 'CSafeLoader', yaml.SafeLoader)
_MERGE = object()
"""Stands for the key `<<`."""


def load_document(text: str) -> Any:
    """The value of a YAML text with one document; None for an empty one.

    Raises
    ------
    yaml.YAMLError
        if it is no valid YAML. PyYAML lets others through where a value does not fit its tag.
    """
    loader = _Loader(text)
    try:
        return _build(loader)
    finally:
        loader.dispose()


def _build(loader: Any) -> Any:
    documents: list[Any] = []
    items = documents
    """Of the innermost open collection; a mapping's keys and values alternate."""
    outer: list[tuple[list[Any], Any]] = []
    anchors: dict[str, Any] = {}
    plain: dict[str, Any] = {'<<': _MERGE}
    while (event := loader.get_event()) is not None:
        kind = type(event)
        if kind is yaml.ScalarEvent:
            if event.tag is None and event.implicit[0]:
                if event.value not in plain:
                    plain[event.value] = _scalar(loader, event)
                value = plain[event.value]
            else:
                value = _scalar(loader, event)
        elif kind is yaml.MappingStartEvent or kind is yaml.SequenceStartEvent:
            if len(outer) >= MOST_DEPTH:
                raise _error(f'it is nested more than {MOST_DEPTH} deep', event)
            if event.tag not in (None, '!', 'tag:yaml.org,2002:map', 'tag:yaml.org,2002:seq'):
                raise _error(f'the tag {event.tag} is not supported', event)
            outer.append((items, event))
            items = []
            continue
        elif kind is yaml.MappingEndEvent or kind is yaml.SequenceEndEvent:
            inner = items
            items, event = outer.pop()
            value = inner if kind is yaml.SequenceEndEvent else _mapping(inner, event)
        elif kind is yaml.AliasEvent:
            if event.anchor not in anchors:
                raise _error(f'found undefined alias {event.anchor}', event)
            items.append(anchors[event.anchor])
            continue
        elif kind is yaml.DocumentStartEvent and documents:
            raise _error('expected a single document, but found another', event)
        else:
            continue
        if event.anchor is not None:
            anchors[event.anchor] = value
        items.append(value)
    return documents[0] if documents else None


def _scalar(loader: Any, event: Any) -> Any:
    tag = event.tag
    if tag in (None, '!'):
        tag = loader.resolve(yaml.ScalarNode, event.value, event.implicit)
    node = yaml.ScalarNode(tag, event.value, event.start_mark, event.end_mark)
    constructors = loader.yaml_constructors
    return constructors.get(tag, constructors[None])(loader, node)


def _mapping(items: list[Any], start: yaml.Event) -> dict[Any, Any]:
    try:
        mapping = dict(zip(items[::2], items[1::2], strict=True))
    except TypeError:
        raise _error('found a key that is a list or a mapping', start) from None
    if _MERGE not in mapping:
        return mapping
    merged: dict[Any, Any] = {}
    for key, value in zip(items[::2], items[1::2], strict=True):
        for source in (
            (value[::-1] if isinstance(value, list) else [value]) if key is _MERGE else ()
        ):
            if not isinstance(source, dict):
                raise _error('expected a mapping or a list of mappings for merging', start)
            merged |= source
    del mapping[_MERGE]
    return merged | mapping


def _error(problem: str, event: Any) -> yaml.MarkedYAMLError:
    return yaml.MarkedYAMLError(problem=problem, problem_mark=event.start_mark)
