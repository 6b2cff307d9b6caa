# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Operations on roll-outs of models, and on what the team learns."""

from __future__ import annotations

from muster.core import types
from muster.core.ledger.features import Feature
from muster.core.model_versions import RolloutAction
from muster.core.operations.row import Cli, Http, Operation, Role, Team
from muster.core.services.rollout.types.plans import plan_flaws
from muster.core.text import no_such_robot


def _can_start(request: types.StartRollout, team: Team) -> str:
    canary = request.plan.canary
    unknown = no_such_robot(canary) if canary and canary not in team.robots else ''
    return next(plan_flaws(request.plan), unknown)


def _rollout(name: str, action: RolloutAction, said: str, text: str) -> Operation:
    return Operation(
        name,
        types.SteerRollout,
        Role.OPERATOR,
        fixed={'action': action},
        command='SteerRollout',
        http=Http('POST', f'/rollouts/{{ladder}}/{action}', text),
        cli=Cli(f'model {action}', said, f'{text}\n\nLADDER is the name in its ladder file.'),
        needs_operators=True,
    )


def _learning(action: types.LearningAction, said: str, text: str) -> Operation:
    return Operation(
        f'{action}_learning',
        types.SteerLearning,
        Role.OPERATOR,
        fixed={'action': action},
        feature=Feature.LEARNING,
        command='SteerLearning',
        http=Http('POST', f'/learning/{action}', text),
        cli=Cli(f'learning {action}', said, text),
    )


ROWS = (
    _rollout(
        'pause_rollout',
        'pause',
        'paused',
        'Keep a roll-out in its stage. A failed gate still rolls it back.',
    ),
    _rollout('resume_rollout', 'resume', 'resumed', 'Resume a paused roll-out.'),
    _rollout(
        'promote_rollout',
        'promote',
        'promoted',
        'Advance to the next stage now, without waiting for the gates.',
    ),
    _rollout(
        'roll_back',
        'rollback',
        'rolled back',
        'Return to the previous version, even after the roll-out has finished.',
    ),
    Operation(
        'start_rollout',
        types.StartRollout,
        Role.ADMIN,
        check=_can_start,
        command='StartRollout',
        cli=Cli('model rollout'),
        needs_operators=True,
    ),
    _learning(
        'freeze',
        'learning is frozen',
        'Stop learning, and keep planning with the values learned so far.',
    ),
    _learning('thaw', 'the team learns', 'Resume learning after `muster learning freeze`.'),
    _learning(
        'reset',
        "learning is reset to the team file's values",
        "Discard the learned values, the robots' records, and the versions of users' own models.",
    ),
)
