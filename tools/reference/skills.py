# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The skills that ship with muster, and why they fail, from their own descriptions."""

from __future__ import annotations

import inspect
import sys

from muster.execution.skills import Trouble, installed_skills


def describe_skills() -> str:
    """A table: what each task kind has a robot do, and what it takes."""
    lines = ['| kind | what a robot does | parameters |', '|---|---|---|']
    for kind, skill in sorted(installed_skills().items()):
        module = inspect.getdoc(sys.modules[skill.__module__]) or ''
        _, _, what = module.partition('\n\n')[0].partition(': ')
        _, _, takes = (inspect.getdoc(skill) or '').partition('Parameters: ')
        lines.append(f'| `{kind}` | {_line(what)} | {_line(takes)} |')
    return '\n'.join(lines)


def describe_troubles() -> str:
    """A table: the number of each reason for which attempts fail."""
    lines = ['| number | name | why an attempt failed |', '|---|---|---|']
    lines += [f'| {one.value} | `{one.name}` | {one.what} |' for one in Trouble if one]
    return '\n'.join(lines)


def _line(text: str) -> str:
    text = ' '.join(text.split()).removesuffix('.')
    return text[:1].upper() + text[1:]
