# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A team's places, skills and map, as a robot publishes them for programs."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import msgspec

if TYPE_CHECKING:
    from muster.runtime.files.team_file import Team
    from muster.runtime.files.world_file import World


class PlaceRecord(msgspec.Struct, frozen=True, kw_only=True):
    """A place that tasks can name, in metres and radians."""

    name: str
    kind: str
    x: float
    y: float
    yaw: float
    level: str


class SkillRecord(msgspec.Struct, frozen=True, kw_only=True):
    """A kind of task that the team accepts."""

    kind: str
    requires: tuple[str, ...]
    min_stops: int
    max_stops: int
    duration_s: float


class SiteMap(msgspec.Struct, frozen=True):
    """The site, with the fields of a world file."""

    world: dict[str, Any]


class SiteListing(msgspec.Struct, frozen=True):
    """All three."""

    places: tuple[PlaceRecord, ...]
    skills: tuple[SkillRecord, ...]
    map: SiteMap


def site_listing(team: Team, world: World) -> SiteListing:
    """The listing of a robot's own files."""
    places = tuple(
        PlaceRecord(
            name=name, kind=at.kind, x=at.x, y=at.y, yaw=at.yaw, level=world.level_of(at.level)
        )
        for name, at in world.places.items()
    )
    skills = tuple(
        SkillRecord(
            kind=kind,
            requires=one.requires,
            min_stops=one.stops[0],
            max_stops=one.stops[1],
            duration_s=one.duration_s,
        )
        for kind, one in team.skills.items()
    )
    return SiteListing(places, skills, SiteMap(world.model_dump(mode='json', by_alias=True)))
