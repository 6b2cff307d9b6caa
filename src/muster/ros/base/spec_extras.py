# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Carries what muster_msgs/TaskSpec has no fields for, under a reserved key of its `parameters`.

A new field would change the message's type, and programs built against an earlier release could no
longer talk to the team. docs/reference/missions.md describes the format.

A mission has the kind `mission`. A step's `parameters` are JSON text, and coordinates are
`{"pose": {"x": 1, "y": 2}}`. With `SET_SCHEDULE`, the member `schedule` holds `every_s` or `cron`,
`time_zone` and `skips_missed`. Published tasks also have `progress` and `is_interrupted`. With
`AMEND`, `"patch": {"fields": ["priority"]}` changes only those fields. A skill server gets each
step as a goal, with its index as `first_step`.
"""

from __future__ import annotations

import json
from typing import Any

import msgspec
from muster_msgs import msg as ros

from muster.core.patches import NO_FIELDS
from muster.core.types import UNREADABLE, Progress, TaskSpec

KEY = '_muster'


class Recurrence(msgspec.Struct, frozen=True, omit_defaults=True, forbid_unknown_fields=True):
    """The fields of a `Schedule` that say when."""

    every_s: float = 0.0
    cron: str = ''
    time_zone: str = 'UTC'
    skips_missed: bool = False
    skips_if_open: bool = False
    """Release 0.2.0 refuses a request with it."""
    whenever: str = ''
    after_success_s: float = 0.0


class Selection(msgspec.Struct, frozen=True, omit_defaults=True, forbid_unknown_fields=True):
    """The fields of a `Patch` that say what changes. Release 0.2.0 refuses a request with it."""

    fields: tuple[str, ...]
    keeps_labels: bool = False
    if_match: tuple[str, ...] = ()


class Extras(msgspec.Struct, frozen=True, omit_defaults=True, forbid_unknown_fields=True):
    """The value of the key, apart from the fields of `TaskSpec` that the message lacks."""

    progress: Progress | None = None
    is_interrupted: bool = False
    schedule: Recurrence | None = None
    patch: Selection | None = None
    repeat: int = 0
    """`StartTask.repeat`, only in a goal for the robot's own skill server."""
    parameters: str | None = None
    """The skill's parameters as they were written, where they cannot share the object."""
    groups: dict[int, str] = {}
    """`Stop.group` by the index of the stop."""


_CARRIED = [
    (one.name, one.type, getattr(NO_FIELDS, one.name))
    for one in msgspec.structs.fields(TaskSpec)
    if one.name not in ros.TaskSpec.get_fields_and_field_types()
]
_Whole: Any = msgspec.defstruct('Extras', _CARRIED, bases=(Extras,))
_NONE: Extras = _Whole()
_MEMBERS = msgspec.json.Decoder(dict[str, msgspec.Raw])
_EXTRAS: msgspec.json.Decoder[Extras] = msgspec.json.Decoder(_Whole)


def carried_fields(holder: TaskSpec | Extras) -> dict[str, Any]:
    """The fields of `TaskSpec` that the message lacks, from a task or from `split_extras`."""
    return {name: getattr(holder, name) for name, _, _ in _CARRIED}


def extras_of(spec: TaskSpec, more: Extras | None = None) -> Extras:
    """Those of a specification, on top of `more`."""
    groups = {index: stop.group for index, stop in enumerate(spec.stops) if stop.group}
    others = {} if more is None else msgspec.structs.asdict(more)
    whole: Extras = _Whole(**others | carried_fields(spec) | {'groups': groups})
    return whole


def readable_extras(text: str) -> tuple[str, Extras]:
    """As `split_extras`, but a wrong value of the key stays among the parameters."""
    try:
        return split_extras(text)
    except ValueError:
        return text, _NONE


def with_extras(parameters: str, extras: Extras) -> str:
    """The text of the message's field. Parameters that are no JSON object survive, so that the
    team can refuse them with its usual reason."""
    if extras == _NONE:
        return parameters
    try:
        members = _MEMBERS.decode(parameters or '{}')
    except UNREADABLE:
        members = {}
    if KEY in members or _joined(members) != parameters:
        members = {}
        extras = msgspec.structs.replace(extras, parameters=parameters)
    # The standard encoder escapes what a ROS string cannot carry.
    own = json.dumps(msgspec.to_builtins(extras), separators=(',', ':'))
    return _joined({**members, KEY: msgspec.Raw(own)})


def split_extras(text: str) -> tuple[str, Extras]:
    """The inverse of `with_extras`.

    Raises
    ------
    ValueError
        the key is there, but its value is wrong.
    """
    if KEY not in text:
        return text, _NONE
    try:
        members = _MEMBERS.decode(text)
    except UNREADABLE:
        return text, _NONE
    if KEY not in members:
        return text, _NONE
    try:
        extras = _EXTRAS.decode(members.pop(KEY))
    except UNREADABLE as error:
        raise ValueError(f'parameters.{KEY}: {error}; see "Missions" in the manual') from error
    return _joined(members) if extras.parameters is None else extras.parameters, extras


def _joined(members: dict[str, msgspec.Raw]) -> str:
    """As `json.dumps` writes an object, which is how most parameters are made."""
    pairs = (f'{json.dumps(key)}: {bytes(value).decode()}' for key, value in members.items())
    return f'{{{", ".join(pairs)}}}' if members else ''
