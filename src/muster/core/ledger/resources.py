# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What one robot at a time can use: docks, zones of the roadmap, tools.

A robot asks for all that it needs of one kind in one entry, and has it all at once or waits with
nothing of it. Waiting robots stand in one order (`LedgerState.turn_of`) in the queues of all
resources, so among them nobody waits for a later one. What a robot has of one kind while it waits
for another is for robots to keep free of circles (docs/design/resources.md). If they fail, the
youngest wait of a circle is broken here, on every robot alike: its task is given back, and with it
whatever its robot had.

Where several groups share resources, one ledger has the queues: that at the top. The ledgers
beneath hold what their robots have asked for, and follow its word (docs/design/resources.md).

A robot that waits for tools may do a task that needs neither tools nor partners, and keeps its
place. If its turn comes meanwhile, the tools wait for that one task, which is progress too. Tasks
with tools are exclusive, so a tool passes on only when its last user has certainly stopped.

A broken circle is reported as `circle_broken`.
"""

from __future__ import annotations

from collections.abc import Iterator

import msgspec

from muster.core.ledger import aisles
from muster.core.ledger.commands import FollowTurns, FreeResources, ReserveResources
from muster.core.ledger.features import Feature
from muster.core.ledger.section import LOST, SHARED, Field, Scope, Section, fields, keyed_field
from muster.core.ledger.state import (
    AISLE,
    DOCK,
    SPOT,
    TOOL,
    ZONE,
    Applied,
    Change,
    LedgerState,
    Reservation,
)
from muster.core.traffic.slots import conflict
from muster.core.types import GroupId, RobotId, Standing

TRAFFIC = (AISLE, SPOT)
"""Kinds that are too frequent for events, and for which nobody waits with something in hand."""


def reserve(state: LedgerState, command: ReserveResources) -> Applied:
    """A robot waits for resources, or has them at once."""
    robot = command.robot
    known = state.has_asked(robot, command.kind, command.names)
    if command.unit:
        known = command.number in reservations_from(state, command.unit)
    if not command.names or not state.is_present(command.unit or robot) or known:
        return Applied()
    state.turns_taken += 1
    state.reservations[state.turns_taken] = Reservation(
        state.turns_taken,
        robot,
        command.kind,
        command.names,
        command.task_id,
        command.attempt,
        command.priority,
        command.is_inside,
        is_shared=command.is_shared,
        unit=command.unit,
        number_there=command.number,
        deadline_s=command.deadline_s if state.all_have(Feature.QUEUES) else 0.0,
    )
    return Applied(tuple(_settle(state)))


def free(state: LedgerState, command: FreeResources) -> Applied:
    """A robot uses what it had no more; a word about another reservation changes nothing."""
    one = state.reservations.get(command.number)
    if one is None or one.robot != command.robot:
        return Applied()
    del state.reservations[command.number]
    return Applied(tuple(_settle(state)))


def free_all(
    state: LedgerState, holder: RobotId | GroupId, keeps_tools: bool = False
) -> list[Change]:
    """A robot, or a whole group beneath, is gone or remembers nothing."""
    theirs = [
        number
        for number, one in state.reservations.items()
        if one.holder == holder and not (keeps_tools and one.kind == TOOL and one.is_granted)
    ]
    for number in theirs:
        del state.reservations[number]
    return list(_settle(state)) if theirs else []


def follow_turns(state: LedgerState, command: FollowTurns) -> Applied:
    """Have robots stand as the group above says. What they had, and have there no more, was taken
    from the whole group while that was lost."""
    said = (command.term, command.index)
    if said <= state.turns_above:
        return Applied()
    state.turns_above = said
    state.docks_above = command.docks
    standings = dict(command.standings)
    changes: list[Change] = []
    for one in tuple(state.reservations.values()):
        standing = standings.get(one.number)
        if not one.is_shared or standing is one.standing:
            continue
        if standing is Standing.IN_CIRCLE:
            changes += _break(state, one)
        elif standing is not None:
            changes += _place(state, one, standing)
        elif one.is_granted:
            del state.reservations[one.number]
    return Applied(tuple(changes))


def reservations_from(state: LedgerState, unit: GroupId) -> dict[int, Reservation]:
    """What the robots of a group beneath have asked for, by the numbers that it has there."""
    return {one.number_there: one for one in state.reservations.values() if one.unit == unit}


def awaited_by(state: LedgerState, wait: Reservation) -> list[RobotId]:
    """Robots that must be through with something before this wait can end."""
    if wait.kind == AISLE:
        return [one.robot for one in aisles.rivals(state, wait)]
    return [
        one.robot
        for one in state.reservations.values()
        if one.number != wait.number
        and one.kind == wait.kind
        and not set(one.names).isdisjoint(wait.names)
        and (one.is_granted or (one.is_waiting and state.turn_of(one) < state.turn_of(wait)))
    ]


def _settle(state: LedgerState) -> Iterator[Change]:
    """Give out what is free, and see to it that nobody waits for ever."""
    for one in aisles.grantable(state):
        yield from _place(state, one, Standing.HAS)
    yield from _grant(state)
    while (youngest := _youngest_in_circle(state)) is not None:
        yield from _break(state, youngest)
        yield from _grant(state)
    _tell_of_rivals(state)
    waiting = {one.number for one in _waits(state)}
    state.overtaken = {one: times for one, times in state.overtaken.items() if one in waiting}


def _grant(state: LedgerState) -> Iterator[Change]:
    """Who is first in all its queues has its turn; who waits for more than is free keeps those
    behind it from overtaking."""
    taken = {
        (one.kind, name)
        for one in state.reservations.values()
        if one.is_granted
        for name in one.names
    }
    for one in sorted((one for one in _waits(state) if one.kind != AISLE), key=state.turn_of):
        wanted = {(one.kind, name) for name in one.names}
        if taken.isdisjoint(wanted):
            yield from _place(state, one, Standing.HAS)
            _note_overtaken(state, one)
        taken |= wanted


def _note_overtaken(state: LedgerState, served: Reservation) -> None:
    """Who had asked earlier for some of it does not wait for ever."""
    for one in _waits(state):
        is_rival = one.kind == served.kind and not set(one.names).isdisjoint(served.names)
        if is_rival and one.number < served.number:
            state.overtaken[one.number] = state.overtaken.get(one.number, 0) + 1


def _waits(state: LedgerState) -> list[Reservation]:
    """Those that end by what this ledger says, oldest first."""
    everybody = state.reservations.values()
    return [one for one in everybody if one.is_waiting and not one.is_shared]


def _place(state: LedgerState, one: Reservation, standing: Standing) -> Iterator[Change]:
    """Note how a robot stands; it is told of when it gets what it has waited for."""
    state.reservations[one.number] = msgspec.structs.replace(one, standing=standing)
    if standing.is_granted and not one.is_granted and one.kind not in TRAFFIC:
        data = {'kind': one.kind, 'names': list(one.names), 'number': one.number}
        names = ', '.join(one.names)
        yield Change('resources_assigned', one.task_id, one.attempt, one.robot, names, data)


def _tell_of_rivals(state: LedgerState) -> None:
    """Robots know of what they have whether others wait for it."""
    wanted: dict[tuple[str, str], Standing] = {}
    in_aisles = [one for one in _waits(state) if one.kind == AISLE]
    for one in _waits(state):
        urgency = _urgency(one)
        for name in one.names:
            wanted[one.kind, name] = max(urgency, wanted.get((one.kind, name), urgency))
    for one in tuple(state.reservations.values()):
        if one.is_granted and not one.is_shared:
            standing = max(wanted.get((one.kind, name), Standing.HAS) for name in one.names)
            if one.kind == AISLE:
                others = (wait for wait in in_aisles if wait.robot != one.robot)
                waits = (wait for wait in others if conflict(wait.names, one.names))
                standing = max(map(_urgency, waits), default=Standing.HAS)
            if standing is not one.standing:
                state.reservations[one.number] = msgspec.structs.replace(one, standing=standing)


def _urgency(wait: Reservation) -> Standing:
    return Standing.IN_THE_WAY if wait.is_inside else Standing.AWAITED


def _youngest_in_circle(state: LedgerState) -> Reservation | None:
    """The newest wait that is, over any number of robots, one for the waiting robot itself.

    Who has a zone walks out of it, and who has a dock leaves it when it has charged, whatever else
    they wait for: no circle leads through them. Nor through aisles: who has one has an exit.
    """
    everybody = [one for one in state.reservations.values() if one.kind not in TRAFFIC]
    if len({one.robot for one in everybody}) == len(everybody):
        return None  # a circle leads from one thing to another at one robot at least
    passing = {one.robot for one in everybody if one.kind in (ZONE, DOCK) and one.is_granted}
    waits = [one for one in _waits(state) if one.robot not in passing and one.kind not in TRAFFIC]
    awaited: dict[RobotId, set[RobotId]] = {}
    for one in waits:
        awaited.setdefault(one.robot, set()).update(awaited_by(state, one))
    for one in reversed(waits):
        to_see, seen = [*awaited_by(state, one)], set()
        while to_see:
            robot = to_see.pop()
            if robot == one.robot:
                return one
            if robot not in seen:
                seen.add(robot)
                to_see.extend(awaited.get(robot, ()))
    return None


def _break(state: LedgerState, wait: Reservation) -> Iterator[Change]:
    """End a wait, and the attempt that it was for: with that its robot gives up what it has. The
    task is in the ledger of the robot's own squad, which has to hear of it."""
    if wait.unit:
        broken = msgspec.structs.replace(wait, standing=Standing.IN_CIRCLE)
        state.reservations[wait.number] = broken
        return
    del state.reservations[wait.number]
    reason = f'{wait.robot} waited for {", ".join(wait.names)} in a circle'
    yield Change('circle_broken', wait.task_id, wait.attempt, wait.robot, reason)
    if state.holds(wait.robot, wait.task_id, wait.attempt):
        task = state.tasks[wait.task_id]
        if not task.trouble:
            state.move(task, task.state, trouble=reason)
            yield Change('task_troubled', task.id, task.attempt, task.robot, reason)


SECTION = Section(
    'reservations',
    Scope.EACH,
    fields=(
        keyed_field('reservations', LOST, lambda one: one.number),
        *fields(LOST, 'overtaken', 'turns_above', 'docks_above'),
        Field('turns_taken', SHARED),
    ),
    rules={FollowTurns: follow_turns, ReserveResources: reserve, FreeResources: free},
    renamed=None,  # A robot frees what it holds under the name by which it has asked.
    time_stepped=None,
    restored=None,
)
