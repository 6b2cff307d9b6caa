# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How well each detector sees what is in the pictures of head cameras, in generated worlds."""

from __future__ import annotations

import random
import time

import numpy as np

from muster.models.serving.network import Network
from muster.skills.pictures import Picture
from muster_sim.sight.scenes import Seen, scenes
from muster_sim.sight.score import Score, score
from muster_sim.worlds.disaster import disaster
from muster_sim.worlds.office import office
from muster_sim.worlds.warehouse import warehouse

FIRST = 1000
"""Number of the first world."""


def pictures(each: int) -> list[tuple[Picture, tuple[Seen, ...]]]:
    """So many of each world."""
    return [
        scene
        for number, build in enumerate((warehouse, office, disaster), FIRST)
        for scene in scenes(build(random.Random(number)), each, number)
    ]


def measure(
    network: Network, shown: list[tuple[Picture, tuple[Seen, ...]]]
) -> tuple[Score, float]:
    """How good it is, and how long it takes for a picture [ms], as a median."""
    taken = []

    def ask(question: np.ndarray) -> np.ndarray:
        began_at = time.perf_counter()
        (answer,) = network((question,))
        taken.append(1e3 * (time.perf_counter() - began_at))
        return answer

    return score(ask, shown), float(np.median(taken))
