# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Writes a changed world into the text that it came from.

Only the entries that changed are written anew, so comments and layout survive, and the file can
be compared with its last version. Anchors and unusual layouts can defeat this, so the caller must
read the result back.
"""

from __future__ import annotations

import difflib
import itertools
import re
from collections.abc import Iterator
from typing import Any

from muster.runtime.files.world_file import World
from muster.runtime.files.yaml_document import dotted, lines_of, parse_yaml
from muster.sites.writing import flow_text

_COMMENT = re.compile(r'[}\]](\s+#[^\'"]*|\s+#[^}\]]*)$')
Change = tuple[int, int, list[str]]
"""The index of the first line to replace, that of the line after the last, and the new lines."""


def rewritten(text: str, old: World, new: World) -> str:
    """The text of `old`, changed so that it describes `new`."""
    lines = text.splitlines()
    starts = {location: line - 1 for location, line in lines_of(text).items()}
    given = parse_yaml(text).value
    before, after = (one.model_dump(exclude_defaults=True) for one in (old, new))
    changed = {field for field in before | after if before.get(field) != after.get(field)}
    if 'one_way' in changed:
        changed.add('lanes')  # it may have omitted the one-way lanes
    changes: list[Change] = []
    for field in (one for one in World.model_fields if one in changed):
        first = starts.get(field, len(lines))
        later = (starts.get(other, 0) for other in given)
        end = min((line for line in later if line > first), default=len(lines))
        end = _last_content(lines, first, end)
        keys = given.get(field) or ()
        keys = keys if isinstance(keys, dict) else range(len(keys))
        items = [starts.get(dotted((field, key)), first) for key in keys]
        entries = _entries(after.get(field, ()))
        if entries and items and len({first, *items}) > len(items):
            known = _entries(before[field])[: len(items)]
            changes += _changed_entries(lines, [*items, end], known, entries)
        else:
            block = [f'{field}:', *(f'  {one}' for one in entries)]
            empty = ['places: {}'] if field == 'places' else []
            changes.append((first, end, block if entries else empty))
    changes.sort(key=lambda one: one[:2])
    for first, end, written in reversed(changes):
        lines[first:end] = written
    newline = '\r\n' if '\r\n' in text else '\n'
    return newline.join(lines) + newline


def _entries(value: Any) -> list[str]:
    if isinstance(value, dict):
        return [f'{flow_text(name)}: {flow_text(entry)}' for name, entry in value.items()]
    return [f'- {flow_text(entry)}' for entry in value]


def _changed_entries(
    lines: list[str], starts: list[int], old: list[str], new: list[str]
) -> Iterator[Change]:
    """`starts` has the first line of each old entry, and then the end of the last."""
    indent = lines[starts[0]].removesuffix(lines[starts[0]].lstrip())
    ends = [_last_content(lines, *pair) for pair in itertools.pairwise(starts)]
    for kind, i, i_end, j, j_end in difflib.SequenceMatcher(None, old, new).get_opcodes():
        if kind == 'equal':
            continue
        written = [indent + one for one in new[j:j_end]]
        for index in range(i, i_end):
            comment = _COMMENT.search(lines[ends[index] - 1])
            kept = [written.pop(0) + (comment[1] if comment else '')] if written else []
            yield starts[index], ends[index], kept
        at = ends[i_end - 1] if i_end else starts[0]
        yield at, at, written


def _last_content(lines: list[str], first: int, end: int) -> int:
    """Blank lines and comments before `end` belong to what follows."""
    while end > first and lines[end - 1].strip()[:1] in ('', '#'):
        end -= 1
    return end
