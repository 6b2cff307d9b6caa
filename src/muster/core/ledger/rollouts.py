# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Roll-outs in the ledger: their stages, and the operators' requests that steer them."""

from __future__ import annotations

import msgspec
from msgspec.structs import replace

from muster.core import refusals
from muster.core.ledger.commands import AdvanceRollout, FollowRollouts, StartRollout, SteerRollout
from muster.core.ledger.correction import Correction
from muster.core.ledger.features import Feature
from muster.core.ledger.requests import accept, reject
from muster.core.ledger.section import LOST, Scope, Section, fields
from muster.core.ledger.state import Applied, Change, LedgerState
from muster.core.model_versions import Rollout, Rollouts, Stage
from muster.core.types import asked_by

MAX_LADDERS = 16


def start(state: LedgerState, command: StartRollout) -> Applied:
    """Begin to roll out a version, unless one of that ladder is under way."""
    plan, all_rollouts = command.plan, state.rollouts
    last = all_rollouts.by_ladder.get(plan.ladder)
    reason = ''
    if last is None and len(all_rollouts.by_ladder) >= MAX_LADDERS:
        reason = f'{MAX_LADDERS} ladders have been rolled out, which is the most; reuse a name'
    elif last is not None and not last.stage.is_final:
        reason = (
            f'version {last.plan.version.id} of {plan.ladder} is still being rolled out: wait, or '
            f'use `muster model rollback {plan.ladder}`'
        )
    elif last is not None and last.stable == plan.version:
        reason = f'the team already runs version {plan.version.id} of {plan.ladder}'
    if reason:
        return reject(state, command.request_id, reason)
    previous = None if last is None else last.stable
    rollout = Rollout(plan=plan, run=all_rollouts.number + 1, previous=previous, since=command.at)
    if last is not None and state.all_have(Feature.OLDER_VERSIONS):
        has_finished = last.stage is Stage.ALL
        rollout = msgspec.structs.replace(
            rollout,
            older=last.previous if has_finished else last.older,
            can_go_further=has_finished or last.can_go_further,
        )
    change = Change('rollout_started', detail=_name(rollout), data=_store(state, rollout))
    return accept(state, command.request_id, '', change)


def steer(state: LedgerState, command: SteerRollout) -> Applied:
    """Pause, resume, promote or roll back. A finished roll-out can still be rolled back, also
    after later ones have failed."""
    rollout, action = state.rollouts.by_ladder.get(command.ladder), command.action
    if rollout is None:
        reason = f'there is no roll-out of {command.ladder[:64]!r}; see `muster model status`'
        return reject(state, command.request_id, reason, code=refusals.NOT_FOUND)
    if rollout.stage is Stage.ROLLED_BACK and action == 'rollback' and rollout.can_go_further:
        assert rollout.previous is not None
        plan = msgspec.structs.replace(rollout.plan, version=rollout.previous)
        rollout = Rollout(plan=plan, run=state.rollouts.number + 1, previous=rollout.older)
    if rollout.stage is Stage.ROLLED_BACK:
        return reject(state, command.request_id, f'{_name(rollout)} is rolled back already')
    if action == 'rollback':
        reason = f'{asked_by(command.request_id) or "an operator"} asked for it'
        return accept(
            state, command.request_id, '', _roll_back(state, rollout, reason, command.at)
        )
    if rollout.stage is Stage.ALL:
        return reject(state, command.request_id, f'all robots have {_name(rollout)} already')
    rollout = msgspec.structs.replace(
        rollout, is_paused=action == 'pause', is_promoted=action == 'promote'
    )
    data = {**_store(state, rollout), 'action': action}
    change = Change('rollout_steered', detail=f'{_name(rollout)}: {action}', data=data)
    return accept(state, command.request_id, '', change)


def advance(state: LedgerState, command: AdvanceRollout) -> Applied:
    """Take the step that a leader has decided on, if the roll-out is still where it saw it."""
    rollout = state.rollouts.by_ladder.get(command.ladder)
    if rollout is None or (rollout.run, rollout.step) != (command.run, command.step):
        return Applied()
    if command.stage is Stage.ROLLED_BACK:
        return Applied((_roll_back(state, rollout, command.reason, command.at),))
    if rollout.is_paused:
        return Applied()
    rollout = msgspec.structs.replace(
        rollout,
        stage=command.stage,
        step=rollout.step + 1,
        since=command.at,
        acting=() if command.stage is Stage.ALL else (*rollout.acting, *command.joining),
        is_promoted=False,
    )
    detail = ' '.join((f'{_name(rollout)}: {command.stage.value}', *command.joining))
    return Applied((Change('rollout_advanced', detail=detail, data=_store(state, rollout)),))


def follow(state: LedgerState, command: FollowRollouts) -> Applied:
    """Copy the roll-outs of the group above."""
    if command.rollouts.number > state.rollouts.number:
        state.rollouts = command.rollouts
    return Applied()


def _roll_back(state: LedgerState, rollout: Rollout, reason: str, at: float) -> Change:
    rollout = Rollout(
        plan=rollout.plan,
        run=rollout.run,
        previous=rollout.previous,
        stage=Stage.ROLLED_BACK,
        step=rollout.step + 1,
        since=at,
        reason=reason,
        # A repeated request to take back a finished roll-out must not go two versions back.
        older=None if rollout.stage is Stage.ALL else rollout.older,
        can_go_further=rollout.can_go_further and rollout.stage is not Stage.ALL,
    )
    detail = f'{_name(rollout)}: {reason}'
    return Change('rollout_rolled_back', detail=detail, data=_store(state, rollout))


def _store(state: LedgerState, rollout: Rollout) -> dict[str, str]:
    """Returns the data of the event."""
    plan, known = rollout.plan, state.rollouts
    state.rollouts = Rollouts(known.number + 1, {**known.by_ladder, plan.ladder: rollout})
    return {'ladder': plan.ladder, 'version': plan.version.id, 'stage': rollout.stage.value}


def _name(rollout: Rollout) -> str:
    return f'{rollout.plan.ladder} {rollout.plan.version.id}'


def _keep_stages(state: LedgerState, correction: Correction) -> None:
    before = state.rollouts.by_ladder
    moved = {name: replace(x, since=correction.shift(x.since)) for name, x in before.items()}
    state.rollouts = replace(state.rollouts, by_ladder=moved)


SECTION = Section(
    'rollouts',
    Scope.COPIED,
    fields=fields(LOST, 'rollouts'),
    rules={
        StartRollout: start,
        SteerRollout: steer,
        AdvanceRollout: advance,
        FollowRollouts: follow,
    },
    renamed=None,
    time_stepped=_keep_stages,
    restored=None,
)
