# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the physics process and its parent say to each other, pickled over a socket."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TypeAlias

import numpy as np
from numpy.typing import NDArray

from muster_sim.events import Event
from muster_sim.requests import Moment, Request
from muster_sim.sensors.g1_head import Cloud
from muster_sim.simulation_setup import Setup
from muster_sim.snapshot import Snapshot
from muster_sim.verdict import Verdict


@dataclass(frozen=True)
class Start:
    """The first message."""

    setup: Setup
    rate: float
    """Simulated seconds per second; 0 = as fast as possible."""


@dataclass(frozen=True)
class Command:
    """Walk by this velocity, in the base link frame [m/s, m/s, rad/s]."""

    robot: int
    vx: float
    vy: float
    wz: float


@dataclass(frozen=True)
class Ask:
    """A request under a number of the asker's; the verdict comes in a frame, or at once."""

    number: int
    request: Request | Moment


@dataclass(frozen=True)
class SetHoist:
    """Change how long a fallen robot lies before it is hoisted upright [s]; 0 = for ever."""

    after_s: float


@dataclass(frozen=True)
class CommandAll:
    """Walk by these velocities (n, 3), likewise; rows of NaN are left out."""

    velocities: NDArray[np.float64]


@dataclass(frozen=True)
class SetPace:
    """Simulated seconds per second; 0 = as fast as possible."""

    rate: float


@dataclass(frozen=True)
class Step:
    """Let one tick pass while no others do."""


@dataclass(frozen=True)
class Pause:
    """Let no time pass until further notice, or let it pass again."""

    is_paused: bool


@dataclass(frozen=True)
class UseBuilding:
    """Hold these automatic doors open for a while, and send a lift to a level."""

    doors: tuple[str, ...]
    lift: str
    level: str


@dataclass(frozen=True)
class Drive:
    """Have a vehicle drive straight to a point [m] at a speed [m/s]."""

    vehicle: int
    x: float
    y: float
    speed: float


Order: TypeAlias = (
    UseBuilding | Command | CommandAll | Drive | Ask | SetHoist | SetPace | Pause | Step
)


@dataclass(frozen=True)
class Ready:
    """The world is built."""

    joint_names: tuple[tuple[str, ...], ...]
    """Of each robot."""
    parcel_names: tuple[str, ...]


@dataclass(frozen=True)
class Refused:
    """The world cannot be built; the process ends."""

    reason: str


@dataclass(frozen=True)
class Frame:
    """One tick."""

    number: int
    snapshot: Snapshot
    verdicts: tuple[tuple[int, Verdict], ...]
    real_time_factor: float
    """Achieved over the last two seconds."""
    events: tuple[Event, ...] = ()
    is_put_back: bool = False
    """The world was put back to another moment since the last frame."""
    clouds: tuple[Cloud, ...] = ()


@dataclass(frozen=True)
class Answers:
    """Verdicts that do not wait for a tick: time may stand still."""

    verdicts: tuple[tuple[int, Verdict], ...]


Word: TypeAlias = Ready | Refused | Frame | Answers
