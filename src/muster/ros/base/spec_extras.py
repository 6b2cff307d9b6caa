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

import msgspec

from muster.core.types import UNREADABLE, Progress, RobotId, Step, TaskSpec

KEY = '_muster'
TIMES_MARK = 'times:'
"""Precedes a request's stated times in its field `squad`, which earlier releases ignore in
requests about tasks. They would refuse a new member of `Extras`."""


class Recurrence(msgspec.Struct, frozen=True, omit_defaults=True, forbid_unknown_fields=True):
    """The fields of a `Schedule` that say when."""

    every_s: float = 0.0
    cron: str = ''
    time_zone: str = 'UTC'
    skips_missed: bool = False
    skips_if_open: bool = False
    """Release 0.2.0 refuses a request with it."""
    whenever: str = ''


class Selection(msgspec.Struct, frozen=True, omit_defaults=True, forbid_unknown_fields=True):
    """The fields of a `Patch` that say what changes. Release 0.2.0 refuses a request with it."""

    fields: tuple[str, ...]
    keeps_labels: bool = False
    if_match: tuple[str, ...] = ()


class Extras(msgspec.Struct, frozen=True, omit_defaults=True, forbid_unknown_fields=True):
    """The value of the key: fields of `TaskSpec`, of `Task`, and a schedule's times."""

    robot: RobotId = ''
    labels: dict[str, str] = {}
    is_interruptible: bool = False
    steps: tuple[Step, ...] = ()
    on_cancel: tuple[Step, ...] = ()
    on_failure: tuple[Step, ...] = ()
    first_step: int = 0
    progress: Progress | None = None
    is_interrupted: bool = False
    schedule: Recurrence | None = None
    patch: Selection | None = None
    repeat: int = 0
    """`StartTask.repeat`, only in a goal for the robot's own skill server."""
    parameters: str | None = None
    """The skill's parameters as they were written, where they cannot share the object."""
    once: bool = False
    keeps_load: bool = False
    groups: dict[int, str] = {}
    """`Stop.group` by the index of the stop."""


_NONE = Extras()
_MEMBERS = msgspec.json.Decoder(dict[str, msgspec.Raw])
_EXTRAS = msgspec.json.Decoder(Extras)


def extras_of(spec: TaskSpec, more: Extras | None = None) -> Extras:
    """Those of a specification, on top of `more`."""
    return msgspec.structs.replace(
        more or _NONE,
        robot=spec.robot,
        labels=spec.labels,
        is_interruptible=spec.is_interruptible,
        steps=spec.steps,
        on_cancel=spec.on_cancel,
        on_failure=spec.on_failure,
        first_step=spec.first_step,
        once=spec.once,
        keeps_load=spec.keeps_load,
        groups={index: stop.group for index, stop in enumerate(spec.stops) if stop.group},
    )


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
