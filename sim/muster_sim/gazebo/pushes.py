# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Pushes walking robots through Gazebo's command line, since no standard message names a body."""

from __future__ import annotations

import math
import subprocess
import time

from muster.runtime.faults.failures import Failure, severity_of
from muster_sim.gazebo.sdf import STEP_S
from muster_sim.gazebo.walker import Walker
from muster_sim.verdict import NotYetError, Verdict, refusal

PATIENCE_S, WATCH_S, LOOK_S = 20.0, 1.0, 0.01
BITE_M_S = 0.15
"""A push has bitten when the base has gained this speed along it."""


def push(wanted: Failure, walker: Walker) -> Verdict:
    """Give a robot's base the whole impulse in one physics step, and watch its speed."""
    if walker.is_fallen or not walker.is_released:
        reason = f'{wanted.robot} does not stand'
        return refusal(reason if walker.is_fallen else NotYetError(reason))
    try:
        listed = subprocess.run(
            ['gz', 'topic', '-l'], capture_output=True, text=True, timeout=PATIENCE_S, check=False
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        return refusal(f'`gz topic` cannot be run ({error}); put gz on the PATH')
    topic = next((one for one in listed.stdout.split() if one.endswith('/wrench')), None)
    if topic is None:
        return refusal('the scene takes no wrench; write it with `muster sim gazebo --walk`')
    along, force = (
        (math.cos(wanted.direction), math.sin(wanted.direction)),
        severity_of(wanted) / STEP_S,
    )
    wrench = f'force: {{x: {force * along[0]}, y: {force * along[1]}}}'
    message = f'entity: {{name: "{wanted.robot}", type: MODEL}}, wrench: {{{wrench}}}'
    before, gain = float(walker.velocity[:2] @ along), 0.0
    ends_at = time.monotonic() + PATIENCE_S
    with subprocess.Popen(
        ['gz', 'topic', '-t', topic, '-m', 'gz.msgs.EntityWrench', '-p', message]
    ) as sender:
        while time.monotonic() < ends_at:
            time.sleep(LOOK_S)
            gain = max(gain, float(walker.velocity[:2] @ along) - before)
            if sender.poll() is not None:
                ends_at = min(ends_at, time.monotonic() + WATCH_S)
        sender.kill()
    detail = f'it gained {gain:.2f} m/s, and {"fell" if walker.is_fallen else "still stands"}'
    return Verdict(True, gain >= BITE_M_S, detail, {'speed_gain': gain})
