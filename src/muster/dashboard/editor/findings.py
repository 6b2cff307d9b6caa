# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the places, lanes and points of the map that the findings of `muster check` are about."""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import Any

from muster.runtime.files.world_file import World
from muster.sites.world_checks import Finding

_POINT = re.compile(r' at \((-?\d+\.\d+), (-?\d+\.\d+)\)')
_LIST = re.compile(r'places? (.*?)(?: and \d+ more)?')


def located(findings: Iterable[Finding], world: World) -> list[dict[str, Any]]:
    """Each finding with its `subjects`, as the editor selects them, and perhaps the point `at`
    which a lane is in trouble. A message begins with its subject, up to a colon."""
    subjects: dict[str, dict[str, Any]] = {}
    for name in world.places:
        subjects[f'places.{name}'] = {'kind': 'place', 'id': name}
    for name in world.areas:
        subjects[f'areas.{name}'] = {'kind': 'area', 'id': name}
    for name in world.restrictions:
        subjects[f'restrictions.{name}'] = {'kind': 'rule', 'id': name}
    for a, b in world.lanes:
        subjects[f'lane {a} - {b}'] = {'kind': 'lane', 'id': [a, b]}
    for door in world.doors:
        if door.lane:
            subjects[f'door {door.name}'] = {'kind': 'lane', 'id': list(door.lane)}
    rows = []
    for finding in findings:
        message = finding.message
        heads = (message[: colon.start()] for colon in re.finditer(':', message))
        found = next(filter(None, (_named(head, subjects) for head in heads)), [])
        row: dict[str, Any] = {'severity': finding.severity, 'rule': finding.rule}
        rows.append({**row, 'message': message, 'subjects': found})
        if found and found[0]['kind'] == 'lane' and (point := _POINT.search(message)):
            rows[-1]['at'] = [float(point[1]), float(point[2])]
    return rows


def _named(head: str, subjects: dict[str, dict[str, Any]]) -> list[dict[str, Any]]:
    listed = _LIST.fullmatch(head)
    names = [listed[1], *listed[1].split(', ')] if listed else []
    keys = dict.fromkeys([head, *(f'places.{name}' for name in names)])
    return [subjects[key] for key in keys if key in subjects]
