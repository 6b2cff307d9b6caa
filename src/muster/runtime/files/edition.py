# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads the key `edition` of a team file, and gives unstated settings that edition's defaults."""

from __future__ import annotations

from typing import Annotated, Any

from pydantic import BaseModel, BeforeValidator

from muster.core.editions import FIRST, NEW_DEFAULTS, NEWEST, RELEASES


def _known(given: object) -> int:
    # A tool that writes YAML may quote the number, or give it a fraction.
    text = str(given).strip().removesuffix('.0')
    if text in map(str, RELEASES):
        return int(text)
    known = ', '.join(f'{number} (as in release {name})' for number, name in RELEASES.items())
    remedy = f'write `edition: {NEWEST}`, or leave the key out for edition {FIRST}'
    if text.isdecimal() and int(text) > NEWEST:
        remedy = f'install a newer release of muster, or write `edition: {NEWEST}`'
    stated = 'has no value' if given is None else f'is {text[:64]}'
    raise ValueError(f'{stated}, but this release has the editions {known}; {remedy}')


Edition = Annotated[Any, BeforeValidator(_known)]
"""An integer. As `int`, the reader would refuse `0.7.0` without naming the known editions."""


def unstated_settings(team: BaseModel) -> frozenset[str]:
    """Return the settings with a new default that a team file does not state."""
    return frozenset(
        row.setting
        for row in NEW_DEFAULTS
        if row.key not in getattr(team, row.section).model_fields_set
    )


def take_defaults(team: BaseModel, edition: int) -> None:
    """Complete a team that is being validated. The settings still count as unstated afterwards."""
    for row in NEW_DEFAULTS:
        section: BaseModel = getattr(team, row.section)
        if row.key not in section.model_fields_set:
            values = dict(section) | {row.key: row.default_in(edition)}
            completed = section.model_construct(set(section.model_fields_set), **values)
            object.__setattr__(team, row.section, completed)
