# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What `muster recover` tells people: what a team would go on from, what is lost, what to do."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timezone

from muster.core.ledger.commands import RecoverTeam
from muster.core.types import RobotId
from muster.runtime.storage.wal_recover import Survivor


def loss_text(survivor: Survivor, names: tuple[RobotId, ...]) -> str:
    """Before it is done."""
    return '\n'.join(_loss(survivor, names))


def done_text(survivor: Survivor, names: tuple[RobotId, ...]) -> str:
    """After it was done."""
    whole = 'The parent group' if survivor.is_above_squads else 'The team'
    return '\n'.join(
        (
            (
                f'{whole} is now {", ".join(names)}. It continues from entry '
                f'{survivor.last_index} of {survivor.owner}.'
            ),
            (
                f'Start all of them: {survivor.robot} will be elected, and the others will adopt '
                'its log.'
            ),
            *_never_again(survivor),
        )
    )


def recovery_text(recovery: RecoverTeam) -> str:
    """One that was done before."""
    date = datetime.fromtimestamp(recovery.at, timezone.utc).strftime('%Y-%m-%d %H:%M UTC')
    return (
        f'{date}: {recovery.decided_by or "somebody"} made {", ".join(recovery.survivors)} '
        f'continue from entry {recovery.last_index}: {recovery.reason or "no reason given"}'
    )


def _loss(survivor: Survivor, names: tuple[RobotId, ...]) -> Iterator[str]:
    lost = ', '.join(survivor.lost) or 'nobody that the ledger knows'
    yield f'{", ".join(names)} would continue alone. Removed permanently: {lost}.'
    yield (
        f'{survivor.owner} has the log up to entry {survivor.last_index}, of term '
        f'{survivor.last_term}. If another survivor has a higher term, or the same and a higher '
        'entry, run this command there.'
    )
    yield (
        'Tasks, answers and results after that entry are lost, even if they were acknowledged. '
        f'The log keeps {survivor.ended_tasks} ended tasks and {len(survivor.open_tasks)} '
        'open ones' + (':' if survivor.open_tasks else '.')
    )
    for task in survivor.open_tasks:
        state = f'{task.state.name}{", " if task.is_held else ""}{", ".join(task.crew)}'
        yield f'  {task.id} {task.spec.kind} (request {task.request_id}): {state}'
    yield from _never_again(survivor)
    for recovery in survivor.recoveries:
        yield f'Earlier recovery, {recovery_text(recovery)}'


def _never_again(survivor: Survivor) -> Iterator[str]:
    if survivor.lost:
        yield (
            f'Bring {", ".join(survivor.lost)} back only with --join. If they start without it, '
            'they stop when they hear this team, but may work as a second team until then.'
        )
