# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Runs models on the robot, so that whoever asks has an answer in time.

    with Respondent(read_ladder(Path('walk.yaml'))) as walk:
        answer = walk.ask(observation)

`ask` returns after the deadline of the ladder at the latest, whatever happens to a model or its
process. Which model answers is decided by `muster.models.selection`.

May import `core`, `runtime` and the layers of `models` below it.
"""

import os

# Otherwise ONNX Runtime starts a thread on import that sends usage data to its maker.
os.environ.setdefault('ORT_DISABLE_TELEMETRY', '1')
