# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a skill can see and ask of a policy that the team file declares.

A link cannot move joints. They move only by `SkillStep.joints`, which the executor checks.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, Protocol

import numpy as np
from numpy.typing import NDArray

from muster.runtime.files.policy_entry import PolicyEntry

Tensors = Mapping[str, NDArray[Any]]
Range = tuple[float, float]
"""The smallest and the largest valid value."""


@dataclass(frozen=True)
class JointCommand:
    """One step of an action chunk."""

    policy: str
    """The task kind whose `policy` in the team file names the joints and their topic."""
    positions: tuple[float, ...]
    """[rad] or [m], one target for each of those joints."""


@dataclass(frozen=True)
class Readings:
    """The newest sensor data. Times are of arrival, on the clock of `now`."""

    now: float
    """[s] on a clock that does not jump, and passes as fast as the site's time."""
    joints: Mapping[str, tuple[float, float]] = field(default_factory=dict)
    """The position and its time, by joint."""
    images: Mapping[str, float] = field(default_factory=dict)
    """The time of the newest image, by the name of its input."""
    done_at: float = -np.inf
    """When `done_topic` last said true."""


@dataclass(frozen=True)
class Reply:
    """A ladder's answer."""

    outputs: Tensors = field(default_factory=dict)
    """Empty if it has only its safe output, or an earlier one."""
    reason: str = ''
    """Why there are no outputs."""
    is_input_refused: bool = False
    """The inputs do not fit the models, so asking again is of no use."""


class Request(Protocol):
    """One request to a ladder."""

    def reply(self) -> Reply | None:
        """None until it has come."""
        ...


class PolicyLink(Protocol):
    """Connects a policy to its sensors and its ladder. No method waits."""

    entry: PolicyEntry
    bounds: Range
    """Of the actions that may be played, whichever node or model gives them."""

    def why_not_ready(self) -> str:
        """Why the ladder or the controller cannot be reached, with the remedy; else empty."""
        ...

    def read(self) -> Readings:
        """What the sensors last told."""
        ...

    def image(self, name: str) -> NDArray[np.uint8]:
        """The newest image for an input, as (height, width, RGB). Raises ConfigurationError if it
        cannot be decoded."""
        ...

    def ask(self, inputs: Tensors, is_first: bool) -> Request:
        """Send a request; earlier ones are abandoned. `is_first` resets a recurrent state."""
        ...
