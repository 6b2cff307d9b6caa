# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A small site and its team, written to files."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import yaml

LIF = Path(__file__).parents[1] / 'sites' / 'samples' / 'plant.lif.json'
WORLD = {
    'name': 'shop',
    'bounds': [-3, -3, 15, 9],
    'places': {
        name: {'x': 3 * column, 'y': 6 * row, 'yaw': 1.5 * row}
        for row, names in enumerate(('abcde', 'fghij'))
        for column, name in enumerate(names)
    },
    'lanes': [[a, b] for a, b in zip('abcdfghiace', 'bcdeghijfhj', strict=True)],
}
CART = {'name': 'cart', 'manufacturer': 'acme', 'serial_number': '007'}


def write_team(
    folder: Path,
    vehicles: tuple[dict[str, Any], ...] = (CART,),
    broker: dict[str, Any] | None = None,
    world: dict[str, Any] = WORLD,
    **fields: Any,
) -> Path:
    """Write a world file and a team file with one robot, and return the team file's path."""
    team = {
        'team': 'mixed',
        'world': 'shop.yaml',
        'robots': [{'name': 'g1', 'squad': 'alpha', 'start': [12, 6, 0]}],
        'skills': {'go_to': {}, 'pick': {}, 'drop': {}},
        'vda5050': {'broker': broker or {'host': '127.0.0.1'}, 'vehicles': list(vehicles)},
    }
    (folder / 'shop.yaml').write_text(yaml.safe_dump(world, sort_keys=False))
    (folder / 'team.yaml').write_text(yaml.safe_dump(team | fields, sort_keys=False))
    return folder / 'team.yaml'
