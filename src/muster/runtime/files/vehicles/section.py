# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The section `vda5050` of a team file, and its vehicles."""

from __future__ import annotations

import re
from collections.abc import Collection, Container, Iterator
from typing import Annotated, Any, Literal

from pydantic import ConfigDict, Field, field_validator, model_validator

from muster.core.services.vehicles.types.config import VehicleConfig
from muster.core.services.vehicles.types.messages import STOP_CHARGING
from muster.core.types import HAND_OVER
from muster.runtime.files.member_entry import RobotName
from muster.runtime.files.vehicles.broker import BrokerEntry
from muster.runtime.files.vehicles.dialect import Dialect
from muster.runtime.files.yaml_file import Strict

Positive = Annotated[float, Field(gt=0, allow_inf_nan=False)]
Text = Annotated[str, Field(min_length=1)]
_NOT_IN_TOPICS = re.compile(r'[+#$\x00-\x1f\x7f-\x9f\ud800-\udfff]')


class VehicleEntry(Strict):
    """One vehicle. `VehicleConfig` describes the fields that it shares."""

    model_config = ConfigDict(allow_inf_nan=False)

    name: str = RobotName
    """What operators call it: lower case, digits and underscores, and no member's name."""
    manufacturer: Text
    """As in its topics."""
    serial_number: Text
    """As in its topics."""
    version: Literal['2.0', '2.1', '3.0'] = '2.0'
    """Of VDA 5050: `2.0`, `2.1` or `3.0`."""
    dialect: Dialect | None = None
    """The name of a [preset](docs/reference/vehicles.md#dialects), or [its
    fields](docs/reference/files.md#dialect). Left out, the team tries several spellings."""
    control: Literal['command', 'watch'] = 'command'
    """`watch`: another system commands it, and the team sends it nothing."""
    prefix: str = ''
    """Replaces the section's `prefix` for this vehicle."""
    maps: dict[str, Text] = Field(default_factory=dict)
    """Its map id for each level, where that differs from the site's. In a world without levels,
    give one entry with any key."""
    capabilities: tuple[str, ...] = ()
    """As for robots. A commanded vehicle also has `vehicle`."""
    quantities: dict[str, Positive] = Field(default_factory=dict)
    """As for robots."""
    speed: float | None = Field(default=None, ge=0.01, le=20)
    """[m/s] Its highest speed. Left out, that of its factsheet."""
    radius_m: float | None = Field(default=None, gt=0, le=10)
    """[m] Of a circle around the vehicle and its load, about the point that it reports. Left out,
    [from its factsheet](docs/reference/vehicles.md#size)."""
    stray_m: float = Field(default=VehicleConfig.stray_m, gt=0, le=10)
    """[m] From its base at which it is stopped. Raise it for a vehicle that drives round
    obstacles."""
    most_loads: int | None = Field(default=None, ge=1, le=1000)
    """How many loads it carries at once. Left out, its factsheet's load positions, or 1."""
    actions: dict[str, Text] | None = None
    """Its action type for each kind in `skills` that it does. Left out, `pick`, `drop`, and
    `startCharging` for `charge`, as far as its factsheet allows."""
    home: str = ''
    """The place where it is taken to stand until it has reported, and where it makes room."""
    charger: str = ''
    """The place where it charges. Left out, it takes no work while its battery is low."""
    charge_below: float = Field(default=VehicleConfig.charge_below, ge=0, le=1)
    """[0..1] Charge below which it takes no work."""
    charge_to: float = Field(default=VehicleConfig.charge_to, gt=0, le=1)
    """[0..1] Charge at which it takes work again."""
    silent_s: float = Field(default=VehicleConfig.silent_s, gt=0)
    """[s] Without a state for this long, it counts as silent."""

    @field_validator('version', mode='before')
    @classmethod
    def _may_have_a_patch_level(cls, version: Any) -> Any:
        return str(version).removesuffix('.0') if str(version).count('.') == 2 else version

    @field_validator('manufacturer', 'serial_number')
    @classmethod
    def _is_one_level_of_a_topic(cls, text: str) -> str:
        if '/' in text:
            raise ValueError(
                f"is {text[:70]!r}, but must have no /; copy it from the vehicle's topic"
            )
        return _part_of_topic(text)

    @field_validator('prefix')
    @classmethod
    def _begins_a_topic(cls, prefix: str) -> str:
        return _part_of_topic(prefix.rstrip('/'))

    @model_validator(mode='after')
    def _charging_ends(self) -> VehicleEntry:
        if self.charge_to <= self.charge_below:
            raise ValueError(
                f'charge_to is {self.charge_to:g}, but must be more than charge_below '
                f'({self.charge_below:g})'
            )
        return self

    @property
    def is_commanded(self) -> bool:
        """The team gives it orders."""
        return self.control == 'command'

    def config(self) -> VehicleConfig:
        """What the coordinator needs to know of the vehicle."""
        shared = self.model_dump(include=set(VehicleConfig.__dataclass_fields__))
        dialect = self.dialect or Dialect()
        return VehicleConfig(
            is_commanded=self.is_commanded,
            takes_updates=dialect.updates,
            stops_charging=bool(dialect.name_of(STOP_CHARGING)),
            **shared,
        )


class Vda5050Entry(Strict):
    """The section as a whole."""

    broker: BrokerEntry
    prefix: str = ''
    """What topics begin with. Left out, `uagv/v2`, or `vda5050/v3` for a vehicle of version
    3.0."""
    vehicles: tuple[VehicleEntry, ...] = Field(min_length=1)
    """At least one."""

    @field_validator('prefix')
    @classmethod
    def _begins_a_topic(cls, prefix: str) -> str:
        return _part_of_topic(prefix.rstrip('/'))

    def topic_of(self, vehicle: VehicleEntry) -> str:
        """A vehicle's topics, without their last level."""
        standard = 'vda5050/v3' if vehicle.version == '3.0' else 'uagv/v2'
        prefix = vehicle.prefix or self.prefix or standard
        return f'{prefix}/{vehicle.manufacturer}/{vehicle.serial_number}'

    def mistakes_in_team(self, members: Container[str], skills: Container[str]) -> Iterator[str]:
        """What contradicts the rest of the team file."""
        names: set[str] = set()
        topics: dict[str, str] = {}
        for where, one in self._located():
            if one.name in members or one.name in names:
                yield (
                    f'{where}.name is {one.name!r}, like that of a robot, a witness or another '
                    'vehicle; choose another'
                )
            names.add(one.name)
            if (first := topics.setdefault(self.topic_of(one), where)) != where:
                yield (
                    f'{where}.serial_number and its manufacturer are those of {first}; list each '
                    'vehicle once'
                )
            if one.is_commanded and HAND_OVER in skills:
                yield f'skills.{HAND_OVER} is the name of an order for {where}; rename the skill'
            for kind in one.actions or ():
                if kind == 'go_to':
                    yield f'{where}.actions names go_to, which needs no action; remove it'
                elif kind not in skills:
                    yield f'{where}.actions names {kind!r}, which is not in skills; add it there'

    def mistakes_in_world(self, places: Container[str], levels: Collection[str]) -> Iterator[str]:
        """What names something that the world lacks."""
        for where, one in self._located():
            for field, place in (('home', one.home), ('charger', one.charger)):
                if place and place not in places:
                    yield (
                        f'{where}.{field} is {place!r}, which is no place of the world; name one '
                        'of its places, or leave it out'
                    )
            if not levels and len(one.maps) > 1:
                yield f'{where}.maps has several entries, but the world has one level; keep one'
            for level in one.maps if levels else ():
                if level not in levels:
                    yield (
                        f'{where}.maps names the level {level!r}, but those of the world are '
                        f'{", ".join(levels)}; name one of them'
                    )

    def _located(self) -> Iterator[tuple[str, VehicleEntry]]:
        return ((f'vda5050.vehicles[{n}]', one) for n, one in enumerate(self.vehicles))


def _part_of_topic(text: str) -> str:
    if _NOT_IN_TOPICS.search(text) or len(text) > 200:
        raise ValueError(
            f'is {text[:70]!r}, but a part of an MQTT topic has at most 200 characters, and no +, '
            '#, $ or control character'
        )
    return text
