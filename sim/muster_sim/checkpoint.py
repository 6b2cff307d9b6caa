# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Saving a world, and going back.

The engine keeps its part of the state. All the rest (policies, batteries, failures, hands, hoist,
whatever is added later) is what the attributes of `World` hold, and is copied whole: nothing has
to be written for a new part to be saved, as long as it holds no memory outside Python.
"""

from __future__ import annotations

import copy
from typing import Any

from muster_sim.physics.engine import Engine

CONSTANT = {'engine', '_first', '_scenery', 'names', 'setup'}
"""Attributes of a world that do not change."""


class Checkpoint:
    """One moment of one world; kept until nobody refers to it any more."""

    def __init__(self, engine: Engine, attributes: dict[str, Any]) -> None:
        self.motion = engine.save()
        self.attributes = copy.deepcopy(attributes)


def save(attributes: dict[str, Any], engine: Engine) -> Checkpoint:
    """Of a world, given as its attributes: see `World.save`."""
    return Checkpoint(engine, {k: v for k, v in attributes.items() if k not in CONSTANT})


def restore(attributes: dict[str, Any], engine: Engine, saved: Checkpoint) -> None:
    """See `World.restore`."""
    earlier = copy.deepcopy(saved.attributes)
    if earlier['hands'].bodies != attributes['hands'].bodies:
        attributes['hands'].drop_all()
        earlier['hands'].stock.replace(attributes['hands'].stock)
    earlier['_constraints'].replace(attributes['_constraints'])
    engine.restore(saved.motion)
    attributes.update(earlier)
