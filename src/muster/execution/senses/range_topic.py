# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What is known of each range sensor, and which of them publish on one topic.

Each frame on a topic is a sensor, and so is each driver in one frame, where its identity is known.
A driver that restarts takes over the sensor of its predecessor, with what that remembers.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

import numpy as np
from numpy.typing import NDArray

from muster.core.floor.geometry import Points
from muster.execution.free_floor import FreeFloor
from muster.execution.safeguards.range_memory import Cloud, Load, RangeMemory
from muster.execution.scanned_floor import ScannedFloor
from muster.execution.senses.clouds import CloudView
from muster.execution.senses.inputs import Delay, Setup, Stamps
from muster.execution.senses.open_space import OpenSpace, ProvenBeams
from muster.execution.senses.scans import ScanReader
from muster.execution.senses.senders import Senders
from muster.execution.senses.shared_rate import SharedRate

SAME_WAY = math.cos(0.15)
"""The cosine of the angle by which a sensor may sway without looking elsewhere."""
AHEAD_RAD = 0.3
"""[rad] to either side of the body's heading, within which a return is ahead."""
WIDE_RAD = 1.2
"""[rad] from the axis of a camera, within which all of its rays lie."""
STEEP = 0.3
"""The length on the floor of a unit vector, under which it has no bearing."""
BEHIND_M = 0.1
"""[m] behind the body's centre, from which the body may hide the way from a sensor."""


class KnownSensor(NamedTuple):
    """What a sensor has proved of itself. A robot keeps it across restarts, so that a sensor that
    starts covered, or a driver that starts silent, does not pass for a sound one."""

    frame: str
    way: tuple[float, float, float] | None = None
    """See `RangeSensor.way`."""
    shared_hz: float = 0.0
    """The rate of its readings, if several drivers pass for it."""


@dataclass
class RangeSensor:
    """What is known of one sensor."""

    topic: str
    """With its frame and its number, where the topic has several."""
    delay: Delay
    frame: str | None = None
    """None until a reading has named one."""
    sender: str = ''
    """The identity of its driver, if that is known."""
    is_used: bool = False
    heard_at: float = -math.inf
    """When its newest reading should have arrived."""
    is_late: bool = False
    problem: str = ''
    """What is wrong with its newest reading. The driver sets it for one that it cannot read."""
    points: NDArray[np.complex128] = field(default_factory=lambda: np.empty(0, complex))
    memory: RangeMemory = field(default_factory=RangeMemory)
    load: Load = field(default_factory=Load)
    stamps: Stamps = field(default_factory=Stamps)
    floor: ScannedFloor | None = None
    """That on which its newest reading would have shown a person, in the map."""
    free: FreeFloor = field(default_factory=FreeFloor)
    is_blocked: bool = False
    """The body's load or its own parts hide the way ahead."""
    looks_away: bool = False
    """The way ahead is outside the view that it states, or that it has proved."""
    way: Cloud | None = None
    """The body's heading in its frame, when it first showed the floor or a thing there."""
    has_lost_way: bool = False
    """It should show the way ahead, and shows nothing there, so it is covered."""
    view: CloudView = field(default_factory=CloudView)
    scanner: ScanReader = field(default_factory=ScanReader)
    open_space: OpenSpace = field(default_factory=OpenSpace)
    proof: ProvenBeams = field(default_factory=ProvenBeams)
    rate: SharedRate = field(default_factory=SharedRate)

    def note_way(
        self, turn: Cloud, origin: Cloud, returns: Points, is_covered: bool | None, is_loaded: bool
    ) -> None:
        """Another sensor's floor must not hide that one is covered, since each sees other heights.

        Parameters
        ----------
        turn, origin : the rotation and the place of the sensor in the base frame.
        returns : the directions of its level rays that have met something.
        is_covered : whether a scan's beams ahead are invalid, and not for lack of a thing to meet.
            None for a cloud, which has no such beams.
        is_loaded : a load, which may be too near to be measured, is in the hands.
        """
        way, watches, bearings = turn[0], self.free.watches_way, np.angle(returns)
        sees_ahead = bool((np.abs(bearings) < AHEAD_RAD).any())
        has_proved = self.view.sees_low if is_covered is None else sees_ahead
        if self.way is None and watches and has_proved:
            self.way = way
        is_due = self.way is not None and bool(self.way @ way > SAME_WAY)
        if not (watches or sees_ahead or is_due) and origin[0] > -BEHIND_M and len(bearings):
            is_due = is_covered is not None or not _fits_camera(returns, turn)
        is_explained = watches or self.is_blocked or is_loaded or is_covered is False
        self.has_lost_way = is_due and not is_explained


def _fits_camera(rays: Points, turn: Cloud) -> bool:
    """Whether all rays lie around the x axis of their frame, or the z axis of an optical one
    (REP 103). Any other sensor is taken to see all round, however little it shows."""
    axes = (complex(*turn[:2, column]) for column in (0, 2))
    return any(abs(x) > STEEP and np.abs(np.angle(rays / x)).max() < WIDE_RAD for x in axes)


def _xyz(vector: Cloud | None) -> tuple[float, float, float] | None:
    return None if vector is None else (float(vector[0]), float(vector[1]), float(vector[2]))


class RangeTopic:
    """The sensors on `SCAN` or `POINTS`. One thread changes them; any thread may read them."""

    def __init__(self, setup: Setup, name: str) -> None:
        self._setup, self._topic = setup, setup.topic_of(name)
        self.sensors: tuple[RangeSensor, ...] = (RangeSensor(self._topic, Delay(setup)),)
        self._senders: dict[str, Senders] = {}
        """By frame."""
        self.unnamed_publishers = 0
        """How many publish on the topic, where a message does not tell which has sent it."""

    @property
    def is_ambiguous(self) -> bool:
        """Several drivers may pass for one sensor."""
        return self.unnamed_publishers > len(self.sensors)

    def sensor(self, frame: str, sender: str = '') -> RangeSensor:
        """The sensor that has just sent a reading, which counts from now on."""
        if sender:
            self._follow_restart(frame, sender)
        known = [x for x in self.sensors if x.frame in (frame, None)]
        found = next((x for x in known if x.sender == sender), None)
        found = found or next((x for x in known if not (x.sender and sender)), None)
        if found is None or found.frame is None:
            found = self._add(frame)
        found.sender = sender or found.sender
        return found

    @property
    def known(self) -> list[KnownSensor]:
        """The sensors that have been usable."""
        used = [(x.frame, x) for x in self.sensors if x.is_used and x.frame is not None]
        unproven = {frame for frame, x in used if x.way is None}  # Their order may change.
        known = [
            KnownSensor(frame, None if frame in unproven else _xyz(x.way), x.rate.usual_hz)
            for frame, x in used
        ]
        return sorted(known, key=lambda one: one.frame)

    def expect(self, known: Sequence[KnownSensor]) -> None:
        """Add the sensors of an earlier process, before any has been heard. A single one may come
        back in another frame."""
        for one in known:
            sensor = self._add(one.frame) if len(known) > 1 else self.sensors[0]
            sensor.way = None if one.way is None else np.array(one.way)
            sensor.rate = SharedRate(one.shared_hz)

    def _follow_restart(self, frame: str, sender: str) -> None:
        senders = self._senders.setdefault(frame, Senders())
        replaced = senders.heard(sender, self._setup.time(), False).replaced
        old = next((x for x in self.sensors if (x.frame, x.sender) == (frame, replaced)), None)
        if old is not None and replaced and replaced not in senders:
            self._keep([x for x in self.sensors if (x.frame, x.sender) != (frame, sender)])
            old.sender = sender

    def _add(self, frame: str) -> RangeSensor:
        new, others = RangeSensor(self._topic, Delay(self._setup)), self.sensors
        if others[0].frame is None:  # It may be required already.
            new, others = others[0], ()
        new.frame = frame
        self._keep([*others, new])
        return new

    def _keep(self, sensors: Sequence[RangeSensor]) -> None:
        frames = [one.frame for one in sensors]
        for rank, one in enumerate(sensors):
            one.topic = self._topic + f' in the frame {one.frame!r}' * (len(frames) > 1)
            if (count := frames.count(one.frame)) > 1:
                one.topic += f' (sensor {frames[: rank + 1].count(one.frame)} of {count})'
        self.sensors = tuple(sensors)
