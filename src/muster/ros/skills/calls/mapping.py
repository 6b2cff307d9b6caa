# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0


"""Translates between a task and the messages of its action or service, as the team file says.

A number field also takes the name of a constant of its message, and a `Duration` takes seconds. A
robot checks the mapping against the type when it starts, and names the file and line of a mistake.
"""

from __future__ import annotations

import importlib
import math
from collections.abc import Mapping
from operator import attrgetter
from typing import Any

from rosidl_parser import definition as idl

from muster.core.loads import PARCEL
from muster.core.types import ConfigurationError, Pose2D, Stop, TaskSpec
from muster.execution.skill_parameters import given_parameters
from muster.ros.skills.calls import messages
from muster.ros.skills.calls.messages import UNKNOWN, MappingError
from muster.runtime.files.call_entry import PARAMETER, CallEntry, is_reference
from muster.runtime.files.world_file import World

DETAIL_FIELDS = ('message', 'error_msg', 'detail')
MAX_TEXT = 300
"""Characters of a server's text that are passed on to the team."""


class CallMapping:
    """The mapping of one task kind, checked against its ROS type.

    Raises
    ------
    MappingError
        the type is not installed, or the entry does not fit it.
    """

    def __init__(self, kind: str, entry: CallEntry, robot: str) -> None:
        self.entry = entry
        self._kind = kind
        self._robot = robot
        at = f'skills.{kind}.ros'
        self.type = _load_type(entry, at)
        self._request = self.type.Goal if entry.action else self.type.Request
        result = self.type.Result if entry.action else self.type.Response
        unknown = dict.fromkeys(entry.parameters, UNKNOWN) | entry.defaults
        sample = self._values([('', Pose2D(0.0, 0.0))], 0, 0.0, unknown)
        sample |= {'$task': '', '$step': 1}
        messages.build(self._request, _resolved(entry.goal, sample), f'{at}.goal')
        self._progress = self._progress_field(f'{at}.progress') if entry.action else ''
        if entry.activity:
            messages.field_type(self.type.Feedback, entry.activity, f'{at}.activity')
        self._success = _expected(result, entry.success, f'{at}.success')
        if entry.detail:
            messages.field_type(result, entry.detail, f'{at}.detail')
        usual = (name for name in DETAIL_FIELDS if name in messages.fields_of(result))
        self._detail = entry.detail or next(usual, '')

    def requests(self, spec: TaskSpec, world: World, task_id: str = '') -> list[Any]:
        """The goals of a task: one for each stop that the robot walks to, or else a single one.

        Raises
        ------
        ConfigurationError
            the task does not give what the goal needs.
        """
        stops = [(stop.place, _pose_of(stop, world)) for stop in spec.stops]
        if self.entry.needs_stop and not stops:
            raise ConfigurationError(f'{self._kind} needs at least one stop')
        parameters = self._parameters(spec)
        goals = []
        for index in range(len(stops) if stops and self.entry.walk else 1):
            values = self._values(stops, index, spec.duration_s, parameters)
            values |= {'$task': task_id, '$step': spec.first_step + 1}
            try:
                goals.append(
                    messages.build(self._request, _resolved(self.entry.goal, values), 'goal')
                )
            except MappingError as error:
                raise ConfigurationError(
                    f'the task does not fit {self.entry.type}: {error}'
                ) from error
        return goals

    def progress(self, feedback: Any) -> float:
        """[0..1]; 0 where the feedback does not tell."""
        if not self._progress:
            return 0.0
        start, end = self.entry.progress_range
        share = (float(attrgetter(self._progress)(feedback)) - start) / (end - start)
        return min(max(share, 0.0), 1.0) if math.isfinite(share) else 0.0

    def activity(self, feedback: Any) -> str:
        field = self.entry.activity
        return str(attrgetter(field)(feedback))[:MAX_TEXT] if field else ''

    def is_success(self, result: Any) -> bool:
        return all(attrgetter(path)(result) == value for path, value in self._success.items())

    def detail(self, result: Any) -> str:
        """The result in words: its text field or, if that is absent or empty, all its fields."""
        text = str(attrgetter(self._detail)(result)) if self._detail else ''
        others = (name for name in messages.fields_of(type(result)) if name != self._detail)
        return (text or ', '.join(f'{name}={getattr(result, name)}' for name in others))[:MAX_TEXT]

    def _progress_field(self, at: str) -> str:
        feedback, path = self.type.Feedback, self.entry.progress
        if not path:
            usual = messages.fields_of(feedback).get('progress')
            return 'progress' if messages.is_number(usual) else ''
        if not messages.is_number(messages.field_type(feedback, path, at)[0]):
            raise MappingError(f'{at}: {path} is not a number; name a numeric feedback field')
        return path

    def _parameters(self, spec: TaskSpec) -> dict[str, Any]:
        used = self.entry.parameters
        given = given_parameters(spec, used | {PARCEL} if self.entry.manages_loads else used)
        if missing := sorted(used - given.keys() - self.entry.defaults.keys()):
            raise ConfigurationError(
                f'parameters: {self._kind} needs {", ".join(missing)}; give it with --parameters'
            )
        return self.entry.defaults | given

    def _values(
        self,
        stops: list[tuple[str, Pose2D]],
        index: int,
        duration_s: float,
        parameters: Mapping[str, Any],
    ) -> dict[str, Any]:
        """What each reference stands for at one stop."""
        values = {f'{PARAMETER}{name}': value for name, value in parameters.items()}
        values |= {'$robot': self._robot, '$duration_s': float(duration_s)}
        values |= {'$places': [one[0] for one in stops], '$poses': [one[1] for one in stops]}
        if stops:
            place, pose = stops[index]
            values |= {'$place': place, '$pose': pose, '$level': pose.level, '$stop': index}
            values |= {'$x': float(pose.x), '$y': float(pose.y), '$yaw': float(pose.yaw)}
        return values


def _resolved(value: Any, values: Mapping[str, Any]) -> Any:
    """A goal with its references replaced. What a task gives is never searched for references."""
    if isinstance(value, dict):
        return {name: _resolved(one, values) for name, one in value.items()}
    if isinstance(value, list):
        return [_resolved(one, values) for one in value]
    if is_reference(value):
        return values[value]
    return value.removeprefix('$') if isinstance(value, str) else value


def _load_type(entry: CallEntry, at: str) -> Any:
    module_name, name = entry.interface
    try:
        module = importlib.import_module(module_name)
    except ImportError as error:
        raise MappingError(
            f'{at}.type: {entry.type} is not installed here ({error}); build or install its '
            'package, and source its setup file before starting the robot'
        ) from error
    known = sorted(one for one in vars(module) if one[0].isupper() and '_' not in one)
    if name not in known:
        raise MappingError(f'{at}.type: there is no {entry.type}; choose from {", ".join(known)}')
    return getattr(module, name)


def _expected(result: Any, given: Mapping[str, Any], at: str) -> dict[str, Any]:
    """The values that fields of a successful result have."""
    if not given:
        usual = messages.fields_of(result).get('success')
        return {'success': True} if getattr(usual, 'typename', '') == 'boolean' else {}
    expected = {}
    for path, value in given.items():
        slot, owner = messages.field_type(result, path, at)
        if isinstance(slot, idl.AbstractNestedType | idl.NamespacedType):
            raise MappingError(f'{at}: {path} is not a single value; name one, as in status.code')
        expected[path] = messages.convert(slot, value, f'{at}.{path}', owner)
    return expected


def _pose_of(stop: Stop, world: World) -> Pose2D:
    if not stop.place:
        return Pose2D(stop.pose.x, stop.pose.y, stop.pose.yaw, world.level_of(stop.pose.level))
    if stop.place not in world.places:
        raise ConfigurationError(f'{world.name} has no place {stop.place!r}')
    return world.pose_of(stop.place)
