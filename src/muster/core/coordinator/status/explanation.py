# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Why a task is with the robots that have it, or why none has it: in numbers, and in words that an
operator can check.

All of it comes from the ledger, where every award keeps the account of its auction or trade; so
any robot that lives can tell. Only why nobody would have a task that *waits* is not on record:
that the leader knows from its last auction, and hands in.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from itertools import takewhile

import msgspec

from muster.core.allocation.account import FOR_URGENT, Account, Offer, on_record, with_auction
from muster.core.allocation.bidder import BARRED, REFUSALS
from muster.core.allocation.costs import Reason, Term
from muster.core.coordinator.planning.blocked_routes import wait_for_lane
from muster.core.coordinator.planning.unknown import DECLINED
from muster.core.ledger.hand_over.turns import withheld
from muster.core.ledger.missions import awaits_confirmation, awaits_partner
from muster.core.ledger.state import DOCK, TOOL, LedgerState
from muster.core.ledger.task import RESTORED, Task
from muster.core.types import RobotId, TaskId, TaskState
from muster.core.waits import Wait, WaitKind

_CHANGING_HANDS = Term.STABILITY.name.lower()
"""The price of a trade as such: it says nothing about the robots."""
NOTABLE = 0.05
"""[weighted s] Terms that differ by less are the same to an operator."""
MOST_TERMS = 3
"""Named in a sentence, the largest first."""


class PricedOffer(msgspec.Struct, frozen=True, kw_only=True):
    """What a robot offered to do a task for."""

    robot: RobotId
    won: bool
    cost: float
    """[weighted s]"""
    terms: dict[str, float]
    """[weighted s] that are not 0, by name."""


class Explanation(msgspec.Struct, frozen=True, kw_only=True):
    """Mirrors muster_msgs/Explanation."""

    task_id: TaskId
    state: TaskState
    attempt: int
    crew: tuple[RobotId, ...]
    """Who has it, or had it last."""
    summary: str
    how: str = ''
    """'auction', 'trade' or 'backup'; empty when nothing is on record."""
    number: int = 0
    term: int = 0
    awarded_at: float = 0.0
    """[s] node clock; 0 = never."""
    gain: float = 0.0
    """[weighted s] that a trade saved the team."""
    offers: tuple[PricedOffer, ...] = ()
    """The winners' first, then the cheapest others."""
    refusals: dict[RobotId, str] = {}
    silent: tuple[RobotId, ...] = ()
    waits_for: tuple[str, ...] = ()
    """The waits in words, apart from the plain wait for a robot."""
    waits: tuple[Wait, ...] = ()


def explain(
    ledger: LedgerState,
    task_id: TaskId,
    now: float,
    unplaced: Account | None = None,
    missing: str = '',
    barred: str = '',
    of_route: Iterable[Wait] = (),
    is_overdue: Callable[[RobotId], bool] = lambda _: False,
) -> Explanation | None:
    """Explain a task; None when the ledger has no such task.

    Parameters
    ----------
    now : [s] node clock.
    unplaced : of the newest auction in which the task went to nobody, if this robot held it.
    missing : a skill, place, tool or capability of the task that this robot's files lack.
    barred : the areas that bar its stops at present, in words.
    of_route : its waits for closed lanes, and for robots that block the floor.
    is_overdue : whether a robot or a squad has fallen silent, which only its leader knows.
    """
    task = ledger.tasks.get(task_id)
    if task is None:
        return None
    is_waiting = task.state is TaskState.PENDING
    account = (unplaced if is_waiting else on_record(task.account)) or Account('', 0, 0)
    auction = None if is_waiting else on_record(task.auction_account)
    full = account if auction is None else with_auction(account, auction)
    crew = () if is_waiting else task.crew or ((task.robot,) if task.robot else ())
    waits = list(_awaited(ledger, task, now))
    if full.refusals and not full.offers:  # Nobody takes it, so its partners wait for it.
        waits = [one for one in waits if one.kind is not WaitKind.JOINT_AWARD]
    if task.is_held:
        members = (one for one in _without(crew, task.ended) if one not in ledger.vehicles)
        waits += (Wait(WaitKind.CONTACT, one) for one in members if is_overdue(one))
    if is_waiting:
        waits += (*_barring_rules(account, barred), *_missing_in_files(account, missing))
    if task.state in (TaskState.PENDING, TaskState.AWARDED):
        waits += list(of_route) or _closed_lanes(ledger, account)
    waits_for = tuple(one.words for one in waits)
    since = max(task.submitted_at, task.awarded_at, task.started_at)
    if is_waiting:
        waits = waits or [Wait(WaitKind.ROBOT)]
        words = _of_waiting(task, account, waits_for)
    else:
        if _is_with_squad(ledger, task):
            waits = waits or [Wait(WaitKind.ROBOT, task.robot, f'{task.robot} has not begun it')]
        words = _of_held(task, crew, account, auction if full != account else None, waits_for)
    if (turn := ledger.turn_of_task(task)) and not task.state.is_final:
        words += f' An operator has made it number {turn.place + 1} in the order of {turn.robot}.'
    offers = [_priced(offer, crew) for offer in full.offers]
    return Explanation(
        task_id=task_id,
        state=task.state,
        attempt=task.attempt,
        crew=crew,
        summary=words,
        how=account.how,
        number=account.number,
        term=account.term,
        awarded_at=task.awarded_at,
        gain=account.gain,
        offers=tuple(sorted(offers, key=lambda offer: not offer.won)),
        refusals=dict(sorted(full.refusals.items())),
        silent=full.silent,
        waits_for=waits_for,
        waits=tuple(one.after(None, one.since or since) for one in waits),
    )


def explain_ended(task: Task) -> Explanation:
    """Explain a task that has left the ledger, from its archived record."""
    ledger = LedgerState()
    ledger.enter(task)
    explanation = explain(ledger, task.id, task.ended_at)
    assert explanation is not None
    return explanation


def _priced(offer: Offer, crew: Sequence[RobotId]) -> PricedOffer:
    return PricedOffer(
        robot=offer.robot,
        won=offer.robot in crew,
        cost=round(offer.cost, 2),
        terms={name: round(cost, 2) for name, cost in offer.named_terms().items()},
    )


# What a task waits for

OF_JOBS = (WaitKind.STATION, WaitKind.OUTCOME, WaitKind.LOAD)


def _awaited(ledger: LedgerState, task: Task, now: float) -> Iterator[Wait]:
    if (wait := ledger.job_wait(task.id)) and wait.kind in OF_JOBS:
        yield wait
    if awaits_confirmation(task):
        yield Wait(WaitKind.CONFIRMATION)
    if awaits_partner(task):
        yield Wait(WaitKind.PARTNER)
    before_it = withheld(ledger, ledger.waiting_tasks()).get(task.id) if task.hand_over else None
    if before_it and before_it not in task.spec.predecessors:
        yield Wait(WaitKind.MEETING_PLACE, before_it)
    for asked in ledger.duty.inbox:
        if asked.task_id == task.id:
            yield Wait(
                WaitKind.HELP, asked.helper, f'{asked.robot}: {asked.reason}', asked.asked_at
            )
    has_begun = task.state not in (TaskState.PENDING, TaskState.AWARDED)
    # A robot at work states its own cause, but a squad that is not heard cannot.
    is_with_squad = ledger.is_of_units and task.is_held and task.robot not in ledger.vehicles
    if task.trouble and (is_with_squad or not has_begun):
        yield from (Wait(WaitKind.STOP, x, task.trouble) for x in _without(task.crew, task.ended))
    if task.trouble or has_begun:
        return
    if task.may_have_been_done:
        yield Wait(WaitKind.RESUMPTION, detail=f'or cancel it: {RESTORED}')
    elif task.is_interrupted:
        yield Wait(WaitKind.RESUMPTION, detail='it: it is interrupted')
    if ledger.duty.is_evacuating:
        yield Wait(WaitKind.EVACUATION)
    needed = dict.fromkeys((*task.crew, task.spec.robot))
    yield from (Wait(WaitKind.PAUSE, one) for one in needed if one in ledger.duty.paused)
    for taken in filter(None, map(ledger.duty.control_of, needed)):
        yield Wait(WaitKind.HELP, taken.helper, f'{taken.robot}: {taken.reason}', taken.asked_at)
    if ledger.duty.pause:
        yield Wait(WaitKind.PAUSE)
    for one in dict.fromkeys(task.spec.predecessors):
        before = ledger.tasks.get(one)
        if before is not None and before.state is not TaskState.DONE:
            yield Wait(WaitKind.PREDECESSOR, one, before.state.name)
    if turn := ledger.turn_of_task(task):
        detail = f'before it in the order that an operator has given {turn.robot}'
        yield from (
            Wait(WaitKind.PREDECESSOR, x, detail) for x in ledger.ordered_before(task)[-1:]
        )
    if task.spec.earliest_start_s > now:
        left_s = task.spec.earliest_start_s - now
        yield Wait(WaitKind.START_TIME, detail=f'{left_s:.0f} s from now')
    if _is_with_squad(ledger, task):
        return
    if task.state is TaskState.AWARDED:
        yield from _queues(ledger, task)
    yield from _joint_start(ledger, task)


def _joint_start(ledger: LedgerState, task: Task) -> Iterator[Wait]:
    """A vehicle reports that it is ready only after the squads have begun their tasks."""
    mates = ledger.setting_out_with(task)
    of_squads = [one for one in mates if _is_with_squad(ledger, one)]
    for mate in mates:
        if mate.id != task.id and mate.state is TaskState.PENDING:
            yield Wait(WaitKind.JOINT_AWARD, mate.id)
        elif mate.state is TaskState.AWARDED and mate.sets_out_together:
            awaited = mate.crew if mate in of_squads or not of_squads else ()
            yield from (
                Wait(WaitKind.READINESS, x, mate.id) for x in _without(awaited, mate.ready)
            )


def _is_with_squad(ledger: LedgerState, task: Task) -> bool:
    """Whether a squad has a task and has not begun it. Only the squad's own ledger has the queues
    and the readiness of its robots."""
    is_awarded = task.state is TaskState.AWARDED
    return is_awarded and ledger.is_of_units and task.robot not in ledger.vehicles


def _closed_lanes(ledger: LedgerState, account: Account) -> Iterator[Wait]:
    """All of them, for a task that some robot has no route for."""
    if REFUSALS[Reason.UNREACHABLE] in account.refusals.values():
        yield from map(wait_for_lane, sorted(ledger.closed_lanes))


def _queues(ledger: LedgerState, task: Task) -> Iterator[Wait]:
    for robot in task.crew:
        held = ledger.held_by(robot)
        planned = takewhile(lambda one: one.id != task.id, held)
        running = (one for one in held if one.state is TaskState.EXECUTING)
        promised = (one for one in held if robot in one.ready and one.id != task.id)
        if ahead := [*dict.fromkeys(one.id for one in (*running, *promised, *planned))]:
            yield Wait(WaitKind.QUEUE, robot, _all_of(ahead))
        elif crossing := ledger.duty.crossings.get(robot):
            yield Wait(WaitKind.QUEUE, robot, f'its way through {crossing.area}')
        if (tools := ledger.reservation_of(robot, TOOL)) and tools.is_waiting and not ahead:
            yield Wait(WaitKind.TOOL, ', '.join(tools.names))
        if dock := ledger.reservation_of(robot, DOCK):
            yield Wait(WaitKind.DOCK, ', '.join(dock.names), f'{robot} charges first')


def _barring_rules(account: Account, barred: str) -> Iterator[Wait]:
    robots: dict[str, list[RobotId]] = {}
    for robot, why in sorted(account.refusals.items()):
        if why.startswith(BARRED):
            robots.setdefault(why.removeprefix(BARRED), []).append(robot)
    for rules, names in robots.items():
        yield Wait(WaitKind.AREA, rules, f'{_all_of(names)} may not')
    if barred and not (robots or account.offers):
        yield Wait(WaitKind.AREA, barred, 'no robot may')


def _missing_in_files(account: Account, missing: str) -> tuple[Wait, ...]:
    told = (why for why in account.refusals.values() if why.startswith(DECLINED))
    things = {missing, *(why.removeprefix(DECLINED) for why in told)} - {''}
    return tuple(Wait(WaitKind.FILES, thing) for thing in sorted(things))


def _without(robots: Iterable[RobotId], others: Sequence[RobotId]) -> list[RobotId]:
    return [robot for robot in robots if robot not in others]


# Sentences


def _of_waiting(task: Task, account: Account, waits_for: Sequence[str]) -> str:
    words = [f'Nobody has {task.id}.']
    if task.detail:
        words.append(f'It was given back: {task.detail}.')
    if waits_for:
        words.append(f'It waits for {"; for ".join(waits_for)}.')
    if account.offers:
        words.append(
            f'In auction {account.number} {_all_of([one.robot for one in account.offers])} made '
            f'an offer, but {account.obstacle or "the plan had no place for it"}.'
        )
    elif account.how:
        words.append('No robot would take it when it was last offered.')
    elif not waits_for:
        words.append('No auction of it is known here: the leader may know more.')
    return ' '.join(words)


def _of_held(
    task: Task,
    crew: Sequence[RobotId],
    account: Account,
    auction: Account | None,
    waits_for: Sequence[str],
) -> str:
    """`auction` is the one before, where it tells of more robots than the account does."""
    words = [_who_and_when(task, crew, account)]
    offers = [_priced(offer, crew) for offer in account.offers]
    mine = [offer for offer in offers if offer.won]
    others = [offer for offer in offers if not offer.won]
    if account.how == 'auction':
        words += _of_auction(mine, others)
    elif account.how == 'trade':
        words += _of_trade(mine, others, account)
    elif account.how == 'backup':
        words.append(f'{task.award_reason[:1].upper()}{task.award_reason[1:]}.')
    elif task.award_reason:
        words.append(f'Reason given: {task.award_reason}.')
    if auction is not None:
        words.append(
            f'What {"the others" if offers else "robots"} offered, or why they did not, is of '
            f'auction {auction.number} of term {auction.term}.'
        )
    if task.detail:
        words.append(f'Last word: {task.detail}.')
    if task.done_too:
        also = _all_of(task.done_too)
        words.append(f'{also} did it too, without a leader: the result of {task.robot} counts.')
    if task.trouble and task.is_held:
        words.append(f'It is being stopped: {task.trouble}.')
    elif waits_for:
        words.append(f'It waits for {"; for ".join(waits_for)}.')
    if task.amended is not None:
        words.append('It will be changed once it has stopped.')
    if task.backup and not task.state.is_final:
        who = 'one of them' if len(task.crew) > 1 else task.robot
        words.append(f'{task.backup} takes over at once should {who} fail.')
    return ' '.join(words)


_VERBS = {
    TaskState.AWARDED: ('has', 'have'),
    TaskState.EXECUTING: ('is at', 'are at'),
    TaskState.DONE: ('did', 'did'),
    TaskState.FAILED: ('had', 'had'),
    TaskState.CANCELLED: ('had', 'had'),
}


def _who_and_when(task: Task, crew: Sequence[RobotId], account: Account) -> str:
    if not crew:
        return f'Nobody has had {task.id}; it is {task.state.name}.'
    verb = _VERBS[task.state][len(crew) > 1]
    words = f'{_all_of(crew)} {verb} {task.id}'
    waited_s = max(0.0, task.awarded_at - task.submitted_at)
    if account.how:
        words += (
            f', awarded {waited_s:.1f} s after it was submitted'
            f' ({account.how} {account.number} of term {account.term}'
            + (f', attempt {task.attempt})' if task.attempt > 1 else ')')
        )
    return words + '.'


def _of_auction(mine: Sequence[PricedOffer], others: Sequence[PricedOffer]) -> list[str]:
    words = []
    if mine:
        costs = ', '.join(f'{one.robot} {one.cost:.1f}' for one in mine)
        cost = f'{mine[0].cost:.1f}' if len(mine) == 1 else costs
        words.append(f'Cost on top of what was planned: {cost}.')
    if not others:
        words.append('Nobody else made an offer.')
        return words
    second = min(others, key=lambda one: (one.cost, one.robot))
    text = f'Runner-up: {second.robot} with {second.cost:.1f}'
    if mine:
        dearest = max(mine, key=lambda one: one.cost)
        text += _compared(second, dearest)
        if second.cost < dearest.cost - NOTABLE:
            text += '; yet the auctioned tasks together cost the team least so'
    return [*words, f'{text}.']


def _of_trade(
    mine: Sequence[PricedOffer], others: Sequence[PricedOffer], account: Account
) -> list[str]:
    words = []
    if mine and others:
        giver, taker = others[0], mine[0]
        text = (
            f'It was with {giver.robot}, where it cost {giver.cost:.1f}'
            f'{_compared(giver, taker)}; here it costs {taker.cost:.1f}'
        )
        if taker.cost > giver.cost + NOTABLE:
            text += ', and other tasks of the trade gain more'
        words.append(f'{text}.')
    if account.gain > 0:
        words.append(f'The whole trade saved the team {account.gain:.1f}.')
    else:
        words.append(f'The whole trade cost the team {abs(account.gain):.1f}, but {FOR_URGENT}.')
    return words


def _compared(offer: PricedOffer, rival: PricedOffer) -> str:
    """In which terms an offer was dearer and cheaper than another."""
    terms, others = offer.terms, rival.terms
    surplus = {
        name: terms.get(name, 0.0) - others.get(name, 0.0)
        for name in (*terms, *others)
        if name != _CHANGING_HANDS
    }
    dearer = _largest({name: more for name, more in surplus.items() if more > NOTABLE})
    cheaper = _largest({name: more for name, more in surplus.items() if more < -NOTABLE})
    parts = []
    if dearer:
        parts.append(f'dearer in {dearer}')
    if cheaper:
        parts.append(f'cheaper in {cheaper}')
    return f', {" and ".join(parts)}' if parts else ''


def _largest(surplus: Mapping[str, float]) -> str:
    chosen = sorted(surplus, key=lambda name: (-abs(surplus[name]), name))[:MOST_TERMS]
    return ', '.join(f'{_IN_WORDS.get(name, name)} ({surplus[name]:+.1f})' for name in chosen)


_IN_WORDS = {
    'latency': 'time until it is free',
    'makespan': 'time until all is done',
    'private': 'what only the robot knows',
}


def _all_of(names: Sequence[str]) -> str:
    *most, last = names or ('',)
    return f'{", ".join(most)} and {last}' if most else last
