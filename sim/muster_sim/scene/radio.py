# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How far the radios of simulated robots reach, and what is wrong with them."""

from __future__ import annotations

import itertools
import math

import numpy as np

from muster.core.types import RobotId
from muster.runtime.faults.failures import Failure, severity_of
from muster.runtime.faults.links import Links
from muster.runtime.files.floor import Floor
from muster.runtime.files.world_file import World
from muster_sim.snapshot import Whereabouts

Pair = tuple[RobotId, RobotId]
CUTS = frozenset({'partition', 'radio_range', 'occlusion'})
OF_RADIO = CUTS | {'message_loss', 'message_delay', 'low_bandwidth'}
"""Names in `muster.runtime.faults.failures` that are the business of radios."""


class Radio:
    """Those of a team. As long as nothing is wrong, everybody hears everybody."""

    def __init__(self, names: tuple[RobotId, ...], world: World) -> None:
        self._names = names
        self._floor = Floor(world)
        self._present: list[tuple[float, Failure]] = []
        """Each with the time [s] at which it ends."""
        self._begun = 0

    def begin(self, wanted: Failure, now_s: float) -> None:
        """Let something go wrong. A failure with patience lasts until `end_at` is called."""
        self._begun += 1
        lasts_s = math.inf if wanted.patience_s else wanted.duration_s or math.inf
        self._present.append((now_s + lasts_s, wanted))

    def end_at(self, wanted: Failure, end_s: float) -> None:
        """Set the end of a failure that is in place."""
        self._present = [(end_s if one is wanted else at, one) for at, one in self._present]

    def mend(self, robot: RobotId) -> list[str]:
        """End all that is wrong with a robot's radio; returns what was."""
        mended = [wanted.failure for _, wanted in self._present if wanted.robot == robot]
        self._present = [one for one in self._present if one[1].robot != robot]
        return mended

    def links(self, state: Whereabouts) -> Links:
        """What is wrong now, where everybody is now."""
        self._present = [one for one in self._present if state.time_s < one[0]]
        cut: set[Pair] = set()
        worst: dict[str, dict[RobotId, float]] = {name: {} for name in OF_RADIO - CUTS}
        for _, wanted in self._present:
            if wanted.failure in CUTS:
                cut |= self.severed(wanted, state).keys()
            else:
                severity, so_far = severity_of(wanted), worst[wanted.failure]
                choose = min if wanted.failure == 'low_bandwidth' else max
                so_far[wanted.robot] = choose(so_far.get(wanted.robot, severity), severity)
        return Links(
            cut=tuple(sorted(cut)),
            loss=worst['message_loss'],
            delay_s={robot: ms / 1e3 for robot, ms in worst['message_delay'].items()},
            bytes_per_s={robot: 1e3 * kb for robot, kb in worst['low_bandwidth'].items()},
            failures=self._begun,
        )

    def told(self, wanted: Failure, state: Whereabouts) -> str:
        """Which links a failure cuts at present, for people; empty when it cuts none."""
        if wanted.failure == 'partition':
            side = (wanted.robot, *wanted.companions)
            others = (name for name in self._names if name not in side)
            return f'{", ".join(side)} | {", ".join(others)}'
        severed = self.severed(wanted, state).items() if wanted.failure in CUTS else ()
        return ', '.join(f'{a} | {b} ({reason})' for (a, b), reason in severed)

    def severed(self, wanted: Failure, state: Whereabouts) -> dict[Pair, str]:
        """Links that a failure cuts at present, each with the reason."""
        if wanted.failure == 'partition':
            side = {wanted.robot, *wanted.companions}
            return {
                (a, b): 'on the other side'
                for a, b in itertools.combinations(sorted(self._names), 2)
                if (a in side) != (b in side)
            }
        here = state.position[self._names.index(wanted.robot), :2]
        severed = {}
        for other, name in enumerate(self._names):
            there = state.position[other, :2]
            distance = float(np.hypot(*(there - here)))
            reason = ''
            if wanted.failure == 'radio_range' and distance > severity_of(wanted):
                reason = f'{distance:.1f} m away'
            elif wanted.failure == 'occlusion' and (obstacle := self._floor.between(here, there)):
                reason = f'behind {obstacle}'
            if reason and name != wanted.robot:
                first, second = sorted((wanted.robot, name))
                severed[first, second] = reason
        return severed
