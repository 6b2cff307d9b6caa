# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How far the radios of simulated robots reach, and what is wrong with them."""

from __future__ import annotations

import itertools
import math

import numpy as np

from muster.core.types import Pose2D, RobotId
from muster.runtime.faults.failures import DEAD_SPOT, ROAMING, Failure, severity_of
from muster.runtime.faults.links import Links
from muster.runtime.files.floor import Floor
from muster.runtime.files.world_file import World
from muster.simulation.coverage import APPROACH_M, Outage, marks_of
from muster_sim.scene.levels import LevelLayout
from muster_sim.snapshot import Whereabouts

Pair = tuple[RobotId, RobotId]
CUTS = frozenset({'partition', 'radio_range', 'occlusion'})
OUTAGES = frozenset({DEAD_SPOT, ROAMING})
OF_RADIO = CUTS | OUTAGES | {'message_loss', 'message_delay', 'low_bandwidth'}
"""Names in `muster.runtime.faults.failures` that are the business of radios."""


class Radio:
    """Those of a team. Outside marked areas and lifts, all hear each other unless one fails.

    Parameters
    ----------
    site : the world as it was given, if `world` has its levels side by side.
    """

    def __init__(
        self, names: tuple[RobotId, ...], world: World, site: World | None = None
    ) -> None:
        self._names = names
        self._floor = Floor(world)
        self._present: list[tuple[float, Failure]] = []
        """Each with the time [s] at which it ends."""
        self._begun = 0
        self._site = site or world
        self._layout, self._marks = LevelLayout.of(self._site), marks_of(self._site)
        self._outages: dict[int, Outage] = {}
        """By the identity of their failure."""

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
            elif wanted.failure not in OUTAGES:
                severity, so_far = severity_of(wanted), worst[wanted.failure]
                choose = min if wanted.failure == 'low_bandwidth' else max
                so_far[wanted.robot] = choose(so_far.get(wanted.robot, severity), severity)
        return Links(
            cut=tuple(sorted(cut)),
            loss=worst['message_loss'],
            delay_s={robot: ms / 1e3 for robot, ms in worst['message_delay'].items()},
            bytes_per_s={robot: 1e3 * kb for robot, kb in worst['low_bandwidth'].items()},
            failures=self._begun,
            offline=self._offline(state),
        )

    def silenced(self, wanted: Failure, state: Whereabouts) -> list[RobotId]:
        """The robots that a dead spot or a gap leaves without radio at present."""
        one = self._outages.get(id(wanted))
        return [
            k for k, at in self._poses(state).items() if one and one.silences(k, at, state.time_s)
        ]

    def _poses(self, state: Whereabouts) -> dict[RobotId, Pose2D]:
        rows = zip(self._names, state.position[:, :2].tolist(), strict=False)
        return {name: self._layout.in_site(Pose2D(*at)) for name, at in rows}

    def _offline(self, state: Whereabouts) -> dict[RobotId, tuple[str, ...]]:
        failures = [one for _, one in self._present if one.failure in OUTAGES]
        poses = self._poses(state) if failures or self._marks else {}
        self._outages = {
            id(x): self._outages.get(id(x))
            or Outage.begin(x, self._site, poses[x.robot], state.time_s)
            for x in failures
        }
        silenced = {name for one in failures for name in self.silenced(one, state)}
        return {
            name: tuple(one.name for one in self._marks if one.covers(at, APPROACH_M))
            for name, at in poses.items()
            if name in silenced or any(one.covers(at) for one in self._marks)
        }

    def told(self, wanted: Failure, state: Whereabouts) -> str:
        """Which links a failure cuts at present, for people; empty when it cuts none."""
        if wanted.failure == 'partition':
            side = (wanted.robot, *wanted.companions)
            others = (name for name in self._names if name not in side)
            return f'{", ".join(side)} | {", ".join(others)}'
        if wanted.failure == DEAD_SPOT:
            return f'in the dead spot now: {", ".join(self.silenced(wanted, state)) or "nobody"}'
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
