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
    """Of `sensor_msgs/Image`, in one of the [usual
    encodings](docs/reference/cameras.md#pictures)."""
    size: tuple[Pixels, Pixels] | None = None
    """Height and width that the model takes; by default the camera's."""
    pad: bool = True
    """Keep the aspect ratio with black borders, as openpi does, instead of stretching."""
    format: Literal['uint8_hwc', 'float32_chw'] = 'uint8_hwc'
    """RGB as `uint8[1, height, width, 3]`, or `float32_chw` for `float32[1, 3, height, width]`
    from 0 to 1."""


class PolicyEntry(Strict):
    """A policy as a skill; docs/reference/files.md describes the fields."""

    model_config = ConfigDict(allow_inf_nan=False)

    ladder: str = Field(pattern=r'^[^#|+\s]+$')
    """Name of a ladder of the robot's inference node."""
    joints: tuple[Name, ...] = Field(min_length=1)
    """The joint of each column of a chunk."""
    rate_hz: float = Field(ge=1, le=100)
    """[Hz] Steps per second, from 1 to 100, as in training."""
    topic: str
    """Command topic of a position controller."""
    message: Literal['Float64MultiArray', 'JointTrajectory'] = 'Float64MultiArray'
    """`Float64MultiArray` or `JointTrajectory`."""
    steps: int | None = Field(default=None, ge=1)
    """Steps of a chunk after which the next should take over; by default all."""
    overlap: bool = True
    """Ask for the next chunk while one plays. Without it, the joints rest during each request."""
    blend_s: float = Field(default=0.2, ge=0, le=10)
    """[s] Over which one chunk fades into the next."""
    joint_states: str = 'joint_states'
    """Topic of `sensor_msgs/JointState`."""
    state_joints: tuple[Name, ...] = ()
    """The joints whose positions form the state; by default `joints`."""
    state_input: Name = 'state'
    """The ladder's input for the state: `float32[1, joints]`."""
    cameras: dict[Name, CameraEntry] = Field(default_factory=dict)
    """A [camera](docs/reference/files.md#cameras) for each image input, by the input's name."""
    prompt: str = ''
    """The prompt of tasks that lack the parameter `prompt`."""
    prompt_input: str = ''
    """The ladder's input for the prompt's UTF-8 bytes: `uint8[1, n]`."""
    actions_output: Name = 'actions'
    """The ladder's output with the chunk: `[1, steps, joints]` or `[steps, joints]`."""
    done_output: str = ''
    """An output that exceeds 0.5 when the task is done: one value, or one for each step."""
    done_topic: str = ''
    """Topic of `std_msgs/Bool` that repeats true when the task is done."""
    max_age_s: float = Field(default=0.5, gt=0, le=10)
    """[s] Time since the arrival of a joint's position or an image, after which playing stops."""
    timeout_s: float = Field(default=1.0, gt=0, le=60)
    """[s] A later reply is not played. Keep it above the ladder's `deadline_s`."""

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
