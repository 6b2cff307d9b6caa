# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Chooses waiting places that minimise the expected walk to the next orders.

This is a p-median problem in which the nearest robot may have been taken, so that the next nearest
counts too. It is improved by single moves, each of which must pay for its walk.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

from muster.extensions.demand.rules.ensemble import Floats

RANKS = 6
"""Nearest robots that count for an origin."""
LEAST_GAIN_M, WALK_COST = 0.3, 0.03
"""[m] of expected walk that a move must save: at least, and for each metre of the move."""
IN_THE_WAY_M = 1e4
"""[m] that a robot is charged for staying on a lane."""
MOST_MOVES = 4
QUEUE_FROM = 0.5
"""The chance that a robot has been taken, above which robots queue for an origin."""
QUEUE_GAIN_M = 0.05
"""[m] in place of `LEAST_GAIN_M` while they do, so that they move up by single spots."""
MOVE_UP_M = 2.0
"""[m] by which a robot in a queue must be nearer to a better place, to get it before another."""


@dataclass(frozen=True)
class Coverage:
    """R robots, P free places and K origins. The robots' own places follow the free ones."""

    shares: Floats
    """(K,) of the expected orders."""
    to_origin: Floats
    """(P + R, K) [m]"""
    from_others: Floats
    """(N, K) [m] for N more robots that cannot be moved, with their delays counted as a walk."""
    walks: Floats
    """(R, P) [m]"""
    clashes: NDArray[np.bool_]
    """(P + R, P) the two places are too close for two robots."""
    is_able: NDArray[np.bool_]
    """(R, K) the robot is to wait for such orders."""
    is_in_the_way: NDArray[np.bool_]
    """(R,)"""
    busy: Floats
    """(K,) the chance that a robot has been taken when an order comes."""
    hindrance: Floats
    """(P + R,) [m] that a place is charged for the robots that must walk round it."""
    disturbance: Floats
    """(R, P) [m] that a move is charged for getting in their way."""

    def moves(self, robots: Sequence[int]) -> dict[int, int]:
        """The new places of those of some robots that should move."""
        count, places = self.walks.shape
        at, moves = places + np.arange(count), dict[int, int]()
        has_queue = self.busy.max() > QUEUE_FROM
        for _ in range(min(MOST_MOVES, len(robots), places)):
            gains = {robot: self._gains(robot, at) for robot in robots if robot not in moves}
            robot = max(gains, key=lambda one: gains[one].max())
            if not gains[robot].max() > (QUEUE_GAIN_M if has_queue else LEAST_GAIN_M):
                break
            place = int(gains[robot].argmax())
            if has_queue:  # The next order may come before a long walk ends.
                nearest = min(
                    (x for x in gains if gains[x][place] > 0), key=self.walks[:, place].__getitem__
                )
                is_nearer = self.walks[nearest, place] + MOVE_UP_M < self.walks[robot, place]
                robot = nearest if is_nearer else robot
            at[robot] = moves[robot] = place
        return moves

    def _gains(self, robot: int, at: NDArray[np.int64]) -> Floats:
        """(P,) [m] that each place would save."""
        far = 2 * self.to_origin.max(initial=1.0, where=np.isfinite(self.to_origin))
        metres, others = np.minimum(self.to_origin, far), np.arange(len(at)) != robot
        waiting = np.where(self.is_able, metres[at], far)[others]
        theirs = np.sort(np.vstack((waiting, np.minimum(self.from_others, far))), axis=0)[:RANKS]
        own = np.where(self.is_able[robot], metres, far)[:, None]
        both = np.concatenate((own, np.broadcast_to(theirs, (len(own), *theirs.shape))), axis=1)
        chances = self.busy ** np.arange(both.shape[1])[:, None]
        costs = (np.sort(both, axis=1) * chances).sum(axis=1) / chances.sum(axis=0) @ self.shares
        costs += self.hindrance
        gains = costs[at[robot]] - costs[: self.walks.shape[1]] - WALK_COST * self.walks[robot]
        gains -= self.disturbance[robot]
        gains += IN_THE_WAY_M * self.is_in_the_way[robot]
        return np.where(self.clashes[at[others]].any(axis=0), -np.inf, gains)
