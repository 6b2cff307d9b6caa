# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0


"""The `ros` entry of a skill in a team file: the action or service that performs it.

Everything that can be checked without the ROS type is checked here, so the file also loads on a
computer that lacks the type. A robot checks the rest when it starts.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any

from pydantic import ConfigDict, Field, model_validator

from muster.runtime.files.yaml_file import Strict

PARAMETER = '$parameters.'
OF_A_STOP = ('$pose', '$place', '$x', '$y', '$yaw', '$level', '$stop')
OF_THE_TASK = ('$poses', '$places', '$duration_s', '$robot', '$task', '$step')
SERVICE_TIMEOUT_S = 60.0

ROS_NAME = re.compile(r'/?[A-Za-z_]\w*(/[A-Za-z_]\w*)*', re.ASCII)
_TYPE = re.compile(r'([a-z]\w*)/(?:(\w+)/)?([A-Z]\w*)', re.ASCII)


class CallEntry(Strict):
    """An action or service as a skill; docs/reference/files.md describes the fields."""

    model_config = ConfigDict(allow_inf_nan=False)

    action: str = ''
    """Name of the action, relative to the robot's namespace."""
    service: str = ''
    """Name of the service; give this or `action`."""
    type: str
    """Such as `my_msgs/action/Grasp` or `std_srvs/srv/Trigger`."""
    goal: dict[str, Any] = Field(default_factory=dict)
    """Fields of the goal or request; the others keep their defaults."""
    defaults: dict[str, Any] = Field(default_factory=dict)
    """Values of parameters that a task leaves out."""
    walk: bool = True
    """Walk to each stop and call there. If false, call once, with the first stop."""
    cmd_vel: str = ''
    """Topic on which the server publishes velocities for the body."""
    progress: str = ''
    """Numeric field of the feedback; by default `progress`, if it has one."""
    progress_range: tuple[float, float] = (0.0, 1.0)
    """Its values at the start and at the end."""
    activity: str = ''
    """Field of the feedback that is shown as the activity."""
    success: dict[str, Any] = Field(default_factory=dict)
    """Values that the result must have; by default `{success: true}`, if it has that field."""
    detail: str = ''
    """Field of the result that is shown; by default `message`, `error_msg` or `detail`, else all
    fields."""
    timeout_s: float | None = Field(default=None, gt=0)
    """[s] Limit of one call; by default none for an action and 60 for a service."""
    manages_loads: bool = False
    """Of `pick` and `drop`: muster [finds, tracks and recovers their
    loads](docs/reference/loads.md#your-own-pick-and-place-actions)."""

    @property
    def name(self) -> str:
        """Of the action or service."""
        return self.action or self.service

    @property
    def interface(self) -> tuple[str, str]:
        """The Python module and the class of the type."""
        package, *_, name = self.type.split('/')
        return f'{package}.{self._folder}', name

    @property
    def parameters(self) -> frozenset[str]:
        """Names of the task parameters that the goal uses."""
        used = (one for _, one in references(self.goal, 'goal') if one.startswith(PARAMETER))
        return frozenset(one.removeprefix(PARAMETER) for one in used)

    @property
    def needs_stop(self) -> bool:
        """The goal cannot be filled for a task without stops."""
        return any(one in OF_A_STOP for _, one in references(self.goal, 'goal'))

    @property
    def _folder(self) -> str:
        return 'action' if self.action else 'srv'

    @model_validator(mode='after')
    def _fields_go_together(self) -> CallEntry:
        if mistakes := list(self._mistakes()):
            raise ValueError('; '.join(mistakes))
        return self

    def _mistakes(self) -> Iterator[str]:
        if bool(self.action) == bool(self.service):
            yield 'give either action or service, with the name that the server offers'
            return
        for field in ('action', 'service', 'cmd_vel'):
            if (name := getattr(self, field)) and not ROS_NAME.fullmatch(name):
                yield f'{field} is {name!r}, but must be a ROS name, such as arm/grasp'
        if self.cmd_vel == 'cmd_vel':
            yield 'cmd_vel names the topic on which muster commands the body; choose another'
        parts = _TYPE.fullmatch(self.type)
        if parts is None or parts[2] not in (None, self._folder):
            yield f'type is {self.type!r}, but must look like my_msgs/{self._folder}/Grasp'
        if self.service and (self.progress or self.activity):
            yield 'a service gives no feedback; remove progress and activity'
        if self.progress_range[0] == self.progress_range[1]:
            yield 'progress_range must be two different values: at the start and at the end'
        for at, one in references(self.goal, 'goal'):
            is_parameter = one.startswith(PARAMETER) and one != PARAMETER
            if not is_parameter and one not in OF_A_STOP + OF_THE_TASK:
                known = ', '.join((*OF_A_STOP, *OF_THE_TASK, f'{PARAMETER}NAME'))
                yield f'{at} is {one!r}, which is none of {known}; write $$ for a dollar sign'
        for name in sorted(self.defaults.keys() - self.parameters):
            yield f'defaults.{name} is not used; write {PARAMETER}{name} in goal, or remove it'


def is_reference(value: object) -> bool:
    """Whether a value of a goal stands for something of the task."""
    return isinstance(value, str) and value.startswith('$') and not value.startswith('$$')


def references(value: Any, at: str) -> Iterator[tuple[str, str]]:
    """The references in a goal, each after its location."""
    if isinstance(value, dict):
        for name, one in value.items():
            yield from references(one, f'{at}.{name}')
    elif isinstance(value, list):
        for index, one in enumerate(value):
            yield from references(one, f'{at}[{index}]')
    elif is_reference(value):
        yield at, value
