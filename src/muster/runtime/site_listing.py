# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A team's places, skills and map, as a robot publishes them for programs."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Literal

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


class Difference(msgspec.Struct, frozen=True):
    """One entry of a world file that is not as it was."""

    field: str
    """Such as `places` or `lanes`."""
    name: str
    """Of the entry; empty for a field with one value."""
    change: Literal['added', 'removed', 'changed', 'renamed']
    detail: str = ''

    def __str__(self) -> str:
        about = f'{self.field}: {self.name}' if self.name else self.field
        return f'{about} {self.change}' + (f' ({self.detail})' if self.detail else '')


class SiteListing(msgspec.Struct, frozen=True):
    """All three, and the world file that they are from."""

    places: tuple[PlaceRecord, ...]
    skills: tuple[SkillRecord, ...]
    map: SiteMap
    name: str = ''
    sha256: str = ''
    text: str = ''


def places_of(world: World) -> tuple[PlaceRecord, ...]:
    """All places of a world, with its waypoints."""
    return tuple(
        PlaceRecord(
            name=key, kind=at.kind, x=at.x, y=at.y, yaw=at.yaw, level=world.level_of(at.level)
        )
        for key, at in world.places.items()
    )


def site_listing(
    team: Team, world: World, name: str = '', sha256: str = '', text: str = ''
) -> SiteListing:
    """The listing of the files that a robot works with."""
    places = places_of(world)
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
    site_map = SiteMap(world.model_dump(mode='json', by_alias=True, exclude={'layout'}))
    return SiteListing(places, skills, site_map, name, sha256, text)
