# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Small site files written for these tests, and changed copies of them."""

from __future__ import annotations

import shutil
from pathlib import Path

SAMPLES = Path(__file__).parent / 'samples'
BUILDING = SAMPLES / 'tower.building.yaml'
NAV_GRAPH = SAMPLES / 'tower_graph.yaml'
MAP = SAMPLES / 'rooms.yaml'
ROUTE_GRAPH = SAMPLES / 'rooms.geojson'
LIF = SAMPLES / 'plant.lif.json'
PLANT_MODEL = SAMPLES / 'plant.xml'
SITE_FILE = SAMPLES / 'clinic.site.json'
LIF_2 = SAMPLES / 'plant_2.lif.json'
EVERY_FORMAT = (BUILDING, NAV_GRAPH, MAP, ROUTE_GRAPH, LIF, PLANT_MODEL, SITE_FILE, LIF_2)


def edited(sample: Path, folder: Path, *replacements: tuple[str, str]) -> Path:
    """A copy of a sample in which the first occurrence of each text is replaced."""
    text = sample.read_text(encoding='utf-8')
    for old, new in replacements:
        assert old in text, old
        text = text.replace(old, new, 1)
    shutil.copy(SAMPLES / 'rooms.pgm', folder)
    (folder / sample.name).write_text(text, encoding='utf-8')
    return folder / sample.name
