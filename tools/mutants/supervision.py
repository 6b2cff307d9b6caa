# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Faults in the supervision of progress and of vehicles, and in backups."""

from __future__ import annotations

from .mutant import Mutant

SUPERVISION = (
    Mutant(
        'counts pacing as progress',
        'core/progress/headway.py',
        'now if walked_m <= MOST_WALKED_M else self.since',
        'now',
        ('tests/core/progress/test_headway.py',),
    ),
    Mutant(
        'reports a moving queue as a jam',
        'core/progress/monitor.py',
        ' or self._root(name))',
        ')',
        ('tests/core/progress/test_monitor.py',),
    ),
    Mutant(
        'keeps a barrier that a robot has passed',
        'core/progress/barriers.py',
        'not one.is_passed(positions)',
        'True',
        ('tests/core/progress/test_blocked_ways.py',),
    ),
    Mutant(
        'releases a node before its grant is committed',
        'extensions/vehicles/rules/driver.py',
        ' or hold.number < walker.number',
        '',
        ('tests/core/vehicles/test_driver.py',),
    ),
    Mutant(
        'lets a vehicle drive into its horizon',
        'extensions/vehicles/rules/supervisor.py',
        'state.pose, order.base',
        'state.pose, order.nodes',
        ('tests/core/vehicles/test_supervisor.py',),
    ),
    Mutant(
        'publishes the orders of an earlier term',
        'extensions/vehicles/rules/link.py',
        '(sender, request.term) != (top.leader, top.raft.term)',
        'sender != top.leader',
        ('tests/core/vehicles/test_link.py',),
    ),
    Mutant(
        'ends an order while its vehicle still drives',
        'extensions/vehicles/rules/orders.py',
        'state.nodes_left or state.is_driving',
        'state.nodes_left',
        ('tests/core/vehicles/test_orders.py',),
    ),
    Mutant(
        'opens a backup without verifying its checksums',
        'runtime/backup/file.py',
        'backup.check()',
        'pass',
        ('tests/runtime/backup/test_file.py',),
    ),
    Mutant(
        'replaces a backup before the new one is on the disk',
        'runtime/whole_file.py',
        'os.fsync(descriptor)',
        'pass',
        ('tests/runtime/backup/test_file.py',),
    ),
    Mutant(
        'starts on data that a restore has superseded',
        'runtime/backup/generation.py',
        '(folder / SUPERSEDED).exists()',
        'False',
        ('tests/runtime/backup/test_generation.py',),
    ),
)
