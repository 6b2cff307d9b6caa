# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A user's control loop on a robot: LADDER_FILE DATA ROBOT. It prints each new version."""

import sys
import time
from pathlib import Path

import numpy as np

from muster.models.rollout.managed_ladder import ManagedLadder

with ManagedLadder(Path(sys.argv[1]), Path(sys.argv[2]), sys.argv[3]) as ladder:
    version, random = None, np.random.default_rng()
    while True:
        ladder.ask(random.normal(size=(1, 4)))
        if ladder.version != version:
            version = ladder.version
            print(version or 'own', flush=True)
        time.sleep(0.1)  # its period
