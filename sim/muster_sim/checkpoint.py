# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Saving a world, and going back.

Bullet keeps its part of the state. All the rest (policies, batteries, failures, hands, hoist,
whatever is added later) is what the attributes of `World` hold, and is copied whole: nothing has
to be written for a new part to be saved, as long as it holds no memory outside Python.
"""

from __future__ import annotations

import copy
import weakref
from typing import Any

import pybullet

CONSTANT = {'_client', '_end', '_first', '_scenery', 'names', 'setup'}
"""Attributes of a world that do not change."""


class Checkpoint:
    """One moment of one world; kept until nobody refers to it any more."""

    def __init__(
        self, client: int, connection: weakref.finalize[..., Any], attributes: dict[str, Any]
    ) -> None:
        self.bullet = int(pybullet.saveState(physicsClientId=client))
        self.attributes = copy.deepcopy(attributes)
        self._end = weakref.finalize(self, _forget, client, connection, self.bullet)


def save(attributes: dict[str, Any], client: int) -> Checkpoint:
    """Of a world, given as its attributes: see `World.save`."""
    return Checkpoint(
        client, attributes['_end'], {k: v for k, v in attributes.items() if k not in CONSTANT}
    )


def restore(attributes: dict[str, Any], client: int, saved: Checkpoint) -> None:
    """See `World.restore`."""
    earlier = copy.deepcopy(saved.attributes)
    if earlier['hands'].bodies != attributes['hands'].bodies:
        attributes['hands'].drop_all()
        earlier['hands'].stock.replace(attributes['hands'].stock)
    earlier['_constraints'].replace(attributes['_constraints'])
    pybullet.restoreState(saved.bullet, physicsClientId=client)
    attributes.update(earlier)


def _forget(client: int, connection: weakref.finalize[..., Any], bullet: int) -> None:
    # Once it is closed, another world may have the number of its client.
    if connection.alive:
        pybullet.removeState(bullet, physicsClientId=client)
