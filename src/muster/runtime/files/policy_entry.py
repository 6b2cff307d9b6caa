# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The `policy` entry of a skill in a team file: a ladder whose action chunks move joints."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from typing import Annotated, Literal

from pydantic import ConfigDict, Field, model_validator

from muster.runtime.files.call_entry import ROS_NAME
from muster.runtime.files.yaml_file import Strict

Name = Annotated[str, Field(min_length=1)]
Pixels = Annotated[int, Field(ge=1, le=4096)]


class CameraEntry(Strict):
    """How the images of a topic become an input of a ladder."""

    topic: str
    size: tuple[Pixels, Pixels] | None = None
    """Height and width; left out, the camera's own."""
    pad: bool = True
    """Keep the aspect ratio with black borders, as openpi does, instead of stretching."""
    format: Literal['uint8_hwc', 'float32_chw'] = 'uint8_hwc'


class PolicyEntry(Strict):
    """A policy as a skill; docs/reference/files.md describes the fields."""

    model_config = ConfigDict(allow_inf_nan=False)

    ladder: str = Field(pattern=r'^[^#|+\s]+$')
    joints: tuple[Name, ...] = Field(min_length=1)
    rate_hz: float = Field(ge=1, le=100)
    topic: str
    message: Literal['Float64MultiArray', 'JointTrajectory'] = 'Float64MultiArray'
    steps: int | None = Field(default=None, ge=1)
    overlap: bool = True
    blend_s: float = Field(default=0.2, ge=0, le=10)
    joint_states: str = 'joint_states'
    state_joints: tuple[Name, ...] = ()
    state_input: Name = 'state'
    cameras: dict[Name, CameraEntry] = Field(default_factory=dict)
    prompt: str = ''
    prompt_input: str = ''
    actions_output: Name = 'actions'
    done_output: str = ''
    done_topic: str = ''
    max_age_s: float = Field(default=0.5, gt=0, le=10)
    timeout_s: float = Field(default=1.0, gt=0, le=60)

    @property
    def observed_joints(self) -> tuple[str, ...]:
        """The joints whose positions are the state, in its order."""
        return self.state_joints or self.joints

    @model_validator(mode='after')
    def _fields_go_together(self) -> PolicyEntry:
        if mistakes := list(self._mistakes()):
            raise ValueError('; '.join(mistakes))
        return self

    def _mistakes(self) -> Iterator[str]:
        topics = {'topic': self.topic, 'joint_states': self.joint_states}
        topics |= {f'cameras.{name}.topic': one.topic for name, one in self.cameras.items()}
        topics |= {'done_topic': self.done_topic} if self.done_topic else {}
        for field, name in topics.items():
            if not ROS_NAME.fullmatch(name):
                yield f'{field} is {name!r}, but must be a ROS name, such as arm/commands'
        if self.topic in ('cmd_vel', self.joint_states):
            yield f"topic is {self.topic}, but must be the command topic of the joints' controller"
        inputs = (self.state_input, *self.cameras, self.prompt_input)
        for what, names in (('joint', self.joints), ('input', inputs)):
            for name, count in Counter(names).items():
                if count > 1:
                    yield f'the {what} {name} is named {count} times; name it once'
        if self.prompt and not self.prompt_input:
            yield "prompt is not sent anywhere; name the ladder's input for it in prompt_input"
