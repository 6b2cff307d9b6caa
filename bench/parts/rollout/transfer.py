# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A large model on its way to five robots, each in a network namespace with a thin link."""

from __future__ import annotations

import contextlib
import sys
import time
from pathlib import Path

from tests.network.hosts import reason_to_skip
from tests.network.model_team import ModelTeam

LINK_MBIT_S = 16
"""In each direction, of each robot and of the operator."""


def transfer(folder: Path, quick: bool) -> dict[str, float]:
    """Timed from the ledger's start of the roll-out until the last robot has loaded the model."""
    if reason := reason_to_skip():
        print(f'the transfer is not measured: {reason}', file=sys.stderr)
        return {}
    megabytes = 5.0 if quick else 90.0
    with ModelTeam(folder, disk_kb=256 * 1024) as team, contextlib.ExitStack() as links:
        ladder = team.ladder('large', 1.1, megabytes)
        for host in team.hosts.values():
            links.enter_context(host.is_throttled(1000 * LINK_MBIT_S))
        begun = len(team.record.history)
        # A budget above the links' limit: the transfer must find that by itself.
        command = team.command('rollout', ladder, '--mbit-s', 10 * LINK_MBIT_S)
        team.await_event('rollout_started', command)
        began = time.monotonic()
        team.await_event('rollout_advanced', command, 600.0)
        took_s = time.monotonic() - began
        assert team.result(command)[0] == 0
        elections = len(team.heard('leader_elected', since=begun))
    return {
        'transfer_s': took_s,
        'transfer_vs_link_limit': took_s / (8 * megabytes / LINK_MBIT_S),
        'elections_in_transfer': elections,
    }
