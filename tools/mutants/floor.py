# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Faults in how floor is granted, recorded and queued for."""

from __future__ import annotations

from .mutant import Mutant

FLOOR = (
    Mutant(
        "grants floor without the robot's pose margin",
        'core/floor/conflicts.py',
        'strip[1] + holder.margin_m',
        'strip[1]',
        ('tests/core/floor/test_margins.py',),
    ),
    Mutant(
        "looks for neighbours without the robot's own size",
        'core/floor/reservations.py',
        'one.margin_m + one.extra_m + self',
        'one.margin_m + self',
        ('tests/core/floor/test_margins.py',),
    ),
    Mutant(
        "grants floor without the other robot's pose margin",
        'core/floor/uncertainty.py',
        'room_m + doubt.margin_cm / 100',
        'room_m',
        ('tests/core/floor/test_margins.py',),
    ),
    Mutant(
        'trusts a wall although one pose is in doubt',
        'core/floor/conflicts.py',
        'is not None or other.doubt',
        'is not None and other.doubt',
        ('tests/core/floor/test_margins.py',),
    ),
    Mutant(
        'lets robots pass a silent vehicle by their senses',
        'core/floor/conflicts.py',
        ' and not silent.is_vehicle',
        '',
        ('tests/core/floor/test_margins.py',),
    ),
    Mutant(
        'grants again before the last grant is acknowledged',
        'core/floor/reservations.py',
        ' or not holder.is_acknowledged',
        '',
        ('tests/core/floor/test_records.py',),
    ),
    Mutant(
        'frees the floor of a robot that has restarted',
        'core/floor/reservations.py',
        'holder.granted = (before.held,)',
        'pass',
        ('tests/core/floor/test_records.py',),
    ),
    Mutant(
        'recalls no floor around a robot that falls',
        'core/floor/reservations.py',
        'if holder.extra_m > before_m:',
        'if False:',
        ('tests/core/floor/test_records.py',),
    ),
    Mutant(
        'believes odometry that was reset',
        'core/floor/uncertainty.py',
        'and origin not in near',
        'and False',
        ('tests/core/floor/test_records.py',),
    ),
    Mutant(
        'gives a load no pose margin',
        'core/floor/carrying/pair.py',
        'max(holder.margin_m, mate.margin_m)',
        '0.0',
        ('tests/core/floor/test_shared_loads.py',),
    ),
    Mutant(
        'serves tasks without a deadline first',
        'core/queues.py',
        ' if urgency.deadline_s > 0 else math.inf',
        '',
        ('tests/core/test_queues.py',),
    ),
    Mutant(
        'lets a request be overtaken for ever',
        'core/queues.py',
        'if overtaken >= MOST_OVERTAKEN:',
        'if False:',
        ('tests/core/test_queues.py',),
    ),
)
