# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The way from a simulated sensor to the robot's senses, on which readings can go wrong."""

from __future__ import annotations

from collections import deque
from collections.abc import Callable
from dataclasses import dataclass
from typing import Generic, TypeVar

Reading = TypeVar('Reading')


@dataclass(frozen=True, eq=False)
class InputFault:
    """What is wrong with one input."""

    is_silent: bool = False
    is_frozen: bool = False
    """The driver repeats its last reading, with the stamp of that."""
    delay_s: float = 0.0
    clock_behind_s: float = 0.0
    """By which the clock of its stamps is behind that of the robot."""
    turned_rad: float = 0.0
    """By which a camera looks to the left of where it should."""
    on_effect: Callable[[], object] = lambda: None
    """Called for each reading that the fault concerns."""

    @property
    def withholds_news(self) -> bool:
        return self.is_silent or self.is_frozen or self.delay_s > 0.0 or bool(self.turned_rad)


class Input(Generic[Reading]):
    """Carries the readings of one sensor. It outlives the robot's process, as a driver does."""

    def __init__(self) -> None:
        self.faults: list[InputFault] = []
        self._last: tuple[Reading, float] | None = None
        self._under_way: deque[tuple[float, Reading, float]] = deque()
        """Late readings, each after the time at which it arrives."""

    def send_state(
        self, hear: Callable[[Reading, float], None], state: Reading, known: Reading, now: float
    ) -> None:
        """As `send`, for a state whose repetition is no news to a robot that has it as `known`."""
        if state != known or self.faults or self._under_way:
            self.send(hear, state, now, now)

    def send(
        self, hear: Callable[[Reading, float], None], reading: Reading, stamp_s: float, now: float
    ) -> None:
        """Take a reading, and call `hear` with each that arrives now, and with its stamp."""
        faults, under_way = self.faults, self._under_way
        if not faults:
            self._last = reading, stamp_s
            under_way.clear()
            hear(reading, stamp_s)
            return
        for one in faults:
            one.on_effect()
        if self._last is None or not any(one.is_frozen for one in faults):
            self._last = reading, stamp_s - sum(one.clock_behind_s for one in faults)
        if not any(one.is_silent for one in faults):
            under_way.append((now + sum(one.delay_s for one in faults), *self._last))
        while under_way and under_way[0][0] <= now + 1e-9:
            hear(*under_way.popleft()[1:])
