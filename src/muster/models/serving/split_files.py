# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Writes the parts of a model that is split, each with a ladder file of its own."""

from __future__ import annotations

from itertools import pairwise
from pathlib import Path
from typing import Any

import yaml

from muster.models.selection.splitting.plans import Plan
from muster.models.selection.splitting.recipe import BESIDE, NEXT
from muster.models.serving.cutting import Cuttable

DEADLINE_S = 0.5
"""Of each part; who knows better says so in its ladder file."""


def write_parts(model: Cuttable, plan: Plan, name: str, folder: Path) -> str:
    """Write `name_1.onnx`, `name_1.yaml` and so on; returns the recipe by which they are asked.

    Parameters
    ----------
    plan : a pipeline, or columns.
    """
    last = len(model.joints) - 1
    if plan.kind == 'pipeline':
        turns = [[model.part(*ends)] for ends in pairwise((0, *plan.ends))]
    else:
        begin, end = plan.ends
        turns = [model.columns(begin, end, len(plan.robots))]
        if begin > 0:
            turns.insert(0, [model.part(0, begin)])
        if end < last:
            turns.append([model.part(end, last)])
    return NEXT.join(
        BESIDE.join(
            _write(part, f'{name}_{number}{letter if len(turn) > 1 else ""}', folder)
            for part, letter in zip(turn, 'abcdefgh', strict=False)
        )
        for number, turn in enumerate(turns, start=1)
    )


def _write(part: Any, name: str, folder: Path) -> str:
    (folder / f'{name}.onnx').write_bytes(part.SerializeToString())
    ladder = {
        'ladder': name,
        'period_s': 2 * DEADLINE_S,
        'deadline_s': DEADLINE_S,
        'rungs': [{'name': 'part', 'model': f'{name}.onnx'}],
    }
    text = yaml.safe_dump(ladder, sort_keys=False)
    (folder / f'{name}.yaml').write_text(text, encoding='utf-8')
    return name
