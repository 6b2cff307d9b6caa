# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Whether a robot's configuration fits that of its group, or of one that it wants to join.

Leases, drift and election times are what nobody's double work is excluded by (invariants I1 and
I6), so they must be alike, not only similar.
"""

from __future__ import annotations

import zlib

import msgspec
from msgspec.structs import astuple

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.ledger.ledger import Ledger
from muster.core.types import Terms


def terms_of(config: CoordinatorConfig) -> Terms:
    """What a robot takes for granted."""
    roadmap = config.roadmap
    world = msgspec.msgpack.encode((tuple(roadmap.places.items()), sorted(roadmap.lanes)))
    if config.zones:
        world += msgspec.msgpack.encode(config.zones.marked)
    if rules := roadmap.rules:
        limits, lifts = sorted(rules.speed_limits.items()), sorted(rules.lifts.items())
        world += msgspec.msgpack.encode((sorted(rules.one_way), limits, lifts))
    return Terms(
        lease_s=config.membership.lease_s,
        clock_drift=config.membership.clock_drift,
        lease_grace_s=config.membership.grace_s,
        election_min_s=config.raft.election_min_s,
        election_max_s=config.raft.election_max_s,
        world=zlib.crc32(world),
        levels=config.levels,
    )


def shared_terms(terms: Terms, ledger: Ledger) -> Terms:
    """Leave out the robot's own world file once the ledger names the site."""
    return terms if ledger.duty.sites is None else msgspec.structs.replace(terms, world=0)


def difference(theirs: Terms, ours: Terms) -> str:
    """What a robot must change that goes by `theirs`; empty when nothing."""
    if theirs.world != ours.world:
        return 'its world has other places or lanes than that of the team: give it the same file'
    if theirs.levels != ours.levels:
        return (
            f'its team file has {theirs.levels} levels of groups above the squads, but that of '
            f'the team has {ours.levels}: give it the file of the others, with this robot added'
        )
    return '; '.join(
        f'{name} is {own:g} on this robot, but {common:g} in the team'
        for name, own, common in zip(
            Terms.__struct_fields__, astuple(theirs), astuple(ours), strict=True
        )
        if own != common
    )
