# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots that come and go."""

from __future__ import annotations

import msgspec

from muster.core.ledger import requests
from muster.core.ledger.commands import (
    AdmitRobot,
    DescribeRobot,
    DismissRobot,
    DissolveUnit,
    EnableFeatures,
    ForgetRobot,
    FoundGroup,
    JoinRobot,
    KeepWork,
    LoseRobot,
    NoteDepartures,
    RecordLog,
    RecoverTeam,
)
from muster.core.ledger.controls import note_loss, note_restart
from muster.core.ledger.correction import Correction
from muster.core.ledger.features import Feature, names
from muster.core.ledger.homes import forget_squad
from muster.core.ledger.loads.holders import begin_table
from muster.core.ledger.resources import free_all
from muster.core.ledger.section import LOST, SHARED, Field, Scope, Section, fields, set_field
from muster.core.ledger.setbacks import note_loss_at_work
from muster.core.ledger.state import AFTERLIFE, Applied, Change, KeptWork, LedgerState, RosterEntry
from muster.core.ledger.work import release_all
from muster.core.types import Crossing, RobotId, TaskId


def found(state: LedgerState, command: FoundGroup) -> Applied:
    """The group begins; it does so once."""
    if state.members:
        return Applied()
    state.members = dict(command.members)
    return Applied((Change('group_founded', data={'robots': tuple(command.members)}),))


TURNS_APART = 10_000
"""More than a team can have given out and lost with its majority: whoever still knows of one of
those must not take it for a later one."""
LIVES_APART = 1000
"""More than a robot can have had since it was last heard, by which its successor counts on."""


def admit(state: LedgerState, command: AdmitRobot) -> Applied:
    """A robot belongs to the group. Its lives count on from those of any robot that had the name
    before, and, as the lives of robots whose disks were repaired do, from the time in ms. Turns
    count on from those that its body may have had elsewhere."""
    robot = command.robot
    is_dismissed = robot in state.duty.leaving or (command.lives and robot in state.duty.left)
    if not state.members or robot in state.members or is_dismissed:
        return Applied()
    before = state.roster[robot].incarnation if robot in state.roster else 0
    lives = max(before, command.lives)
    incarnation = max(lives + LIVES_APART, int(command.at * 1000))
    state.roster[robot] = RosterEntry(incarnation, False)
    state.members[robot] = command.profile
    state.tickets[robot] = command.ticket
    state.turns_taken = max(state.turns_taken, command.turns)
    return Applied((Change('robot_admitted', robot=robot),))


def forget(state: LedgerState, command: ForgetRobot) -> Applied:
    """A robot without work belongs to the group no more. What is known of its lives stays."""
    robot = command.robot
    known = state.roster.get(robot, RosterEntry(0, False))
    if (
        robot not in state.members
        or len(state.members) == 1
        or known.incarnation != command.incarnation
        or state.count_held(robot)
        or may_still_work(state, robot)
        or any(one.robot == robot for one in state.reservations.values())
    ):
        return Applied()
    del state.members[robot]
    state.tickets.pop(robot, None)
    state.features.pop(robot, None)
    state.files.pop(robot, None)
    state.kept_work.pop(robot, None)
    _free_floor(state, robot, command)
    state.leaving -= {robot}
    if robot in state.moving:  # to another squad; the group above says who waits at home
        state.moving = {one: step for one, step in state.moving.items() if one != robot}
    else:
        at_home = tuple(one for one in state.duty.at_home if one != robot)
        orders = {one: x for one, x in state.duty.robot_orders.items() if one != robot}
        state.duty = msgspec.structs.replace(state.duty, at_home=at_home, robot_orders=orders)
    state.paths.pop(robot, None)
    state.roster[robot] = RosterEntry(known.incarnation, False)
    left = Change('robot_left', robot=robot, data={'incarnation': known.incarnation})
    return Applied((left,))


def note_departures(state: LedgerState, command: NoteDepartures) -> Applied:
    """Free the floor and the names of robots that have left a team of several squads."""
    duty, homes = state.duty, state.homes
    gone = [
        robot
        for robot in command.gone
        if robot in duty.leaving and not may_still_work(state, robot)
    ]
    left = {robot: number for robot, number in duty.left.items() if robot not in command.back}
    leaving, pinned, sent = dict(duty.leaving), dict(homes.pinned), dict(homes.robots)
    for robot in gone:
        left[robot] = leaving.pop(robot)
        _free_floor(state, robot, command)
        for records in (pinned, sent):
            records.pop(robot, None)
    state.homes = msgspec.structs.replace(homes, pinned=pinned, robots=sent)
    at_home = tuple(robot for robot in duty.at_home if robot not in gone)
    state.change_duty(leaving=leaving, left=left, heirs=command.heirs, at_home=at_home)
    state.adjust_duty(robot_orders={k: x for k, x in duty.robot_orders.items() if k not in gone})
    return Applied(tuple(Change('robot_left', robot=robot) for robot in gone))


def _free_floor(state: LedgerState, robot: RobotId, command: ForgetRobot | NoteDepartures) -> None:
    if not (command.keeps_floor and state.all_have(Feature.KEPT_CLAIMS)):
        state.floor.pop(robot, None)


def describe(state: LedgerState, command: DescribeRobot) -> Applied:
    """A robot of the group has other capabilities or amounts than it had."""
    robot = command.robot
    if robot in state.members and command.files:
        state.files[robot] = command.files
    if robot not in state.members or state.members[robot] == command.profile:
        return Applied()
    known = state.members[robot]
    state.members[robot] = command.profile
    if msgspec.structs.replace(known, terms=command.profile.terms) == command.profile:
        return Applied()  # which constants it goes by is its own affair, or raises an alert there
    return Applied((Change('robot_described', robot=robot),))


def join(state: LedgerState, command: JoinRobot) -> Applied:
    """A robot takes part; what an earlier life of it held is free."""
    robot = command.robot
    if state.members and robot not in state.members:
        return Applied()
    known = state.roster.get(robot)
    if known is not None and command.incarnation < known.incarnation:
        return Applied()
    if command.features:
        state.features[robot] = command.features
    else:
        state.features.pop(robot, None)
    if known == RosterEntry(command.incarnation, True):
        return Applied()
    changes = [Change('robot_joined', robot=robot, data={'incarnation': command.incarnation})]
    if known is not None and command.incarnation > known.incarnation:
        reason = f'{robot} has restarted'
        note_loss_at_work(state, robot, reason)
        changes += release_all(state, robot, reason, command.at)
        changes += free_all(state, robot)
    has_started = known is None or command.incarnation > known.incarnation
    if state.duty.is_shut_down and has_started:
        note_restart(state, robot, bool(command.follows_crash), command.at)
    state.roster[robot] = RosterEntry(command.incarnation, True)
    if robot in state.kept_work:
        state.kept_work[robot] = KeptWork(kept_tasks(state, robot))
    state.tickets.pop(robot, None)
    return Applied(tuple(changes))


def enable_features(state: LedgerState, command: EnableFeatures) -> Applied:
    """Use more features from now on. None is ever disabled."""
    added = command.features & ~state.enabled
    state.enabled |= added
    if added & Feature.LOAD_TABLE:
        begin_table(state)
    return Applied((Change('features_enabled', detail=names(added)),) if added else ())


def record_log(state: LedgerState, command: RecordLog) -> Applied:
    """Keep the identity of a replica's log, unless a later start of it is known."""
    if command.incarnation > state.logs.get(command.robot, (0, 0))[0]:
        state.logs[command.robot] = (command.incarnation, command.mark)
    return Applied()


def keep_work(state: LedgerState, command: KeepWork) -> Applied:
    """Replace the tasks that a member is to keep if it falls silent."""
    if state.is_present(command.robot):
        state.kept_work[command.robot] = KeptWork(command.waits)
    return Applied()


def kept_tasks(state: LedgerState, member: RobotId) -> dict[TaskId, float]:
    """Return the waits [s] for those of the recorded tasks that a member could resume."""
    record = state.kept_work.get(member)
    return resumable(state, member, record.waits) if record is not None else {}


def resumable(
    state: LedgerState, member: RobotId, waits: dict[TaskId, float]
) -> dict[TaskId, float]:
    """Leave out the tasks that a member does not hold, or has to stop."""
    tasks = filter(None, map(state.tasks.get, waits))
    return {x.id: waits[x.id] for x in tasks if x.is_at_work(member) and not x.trouble}


def is_crossing(state: LedgerState, member: RobotId) -> bool:
    """Whether a robot, or any robot of a group, may have the longer lease of a crossing."""
    return bool(_crossings_of(state, member))


def _crossings_of(state: LedgerState, member: RobotId) -> list[Crossing]:
    records = state.duty.crossings.items()
    return [x for robot, x in records if member in (x.groups if state.is_of_units else (robot,))]


def uncovered_tasks(state: LedgerState, member: RobotId, keeps_work: bool) -> set[TaskId]:
    """Return the tasks that a silent member loses although it has a crossing (rule 9)."""
    covered = [one.work for one in _crossings_of(state, member)]
    if None in covered or not state.all_have(Feature.KEPT_CLAIMS):
        return set()
    tasks = {task.id for task in (*state.held_by(member), *state.stopping_for(member))}
    kept = kept_tasks(state, member) if keeps_work else {}
    return tasks - {one[0] for one in covered if one} - kept.keys()


def may_still_work(state: LedgerState, robot: RobotId) -> bool:
    """Return whether a robot without tasks may not have heard yet that they have ended."""
    is_unsure = robot in state.duty.crossings or bool(state.stopping_for(robot))
    return is_unsure and state.all_have(Feature.KEPT_CLAIMS)


def lose(state: LedgerState, command: LoseRobot) -> Applied:
    """A silent member takes part no more, and what it held is free. It may keep some tasks until
    a second command. One with a crossing loses only the tasks that the crossing does not cover."""
    robot, known = command.robot, state.roster.get(command.robot)
    if known is None or known.incarnation != command.incarnation:
        return Applied()
    if is_crossing(state, robot):
        others = state.tasks.keys() - uncovered_tasks(state, robot, command.keeps_work)
        reason = f'{robot} is in a crossing: {command.reason}'
        return Applied(tuple(release_all(state, robot, reason, command.at, others)))
    kept = kept_tasks(state, robot) if command.keeps_work else {}
    state.kept_work.pop(robot, None)
    if kept:
        state.kept_work[robot] = KeptWork(kept, command.at)
    state.roster[robot] = RosterEntry(command.incarnation, False)
    is_planned = note_loss(state, robot, command.at)
    loss = Change(
        'robot_switched_off' if is_planned else 'robot_lost', robot=robot, detail=command.reason
    )
    changes = [loss] * known.is_present
    for task_id, seconds in kept.items():
        detail = f'{robot} may resume it within {seconds:g} s of its last report'
        changes.append(Change('task_kept', task_id, state.tasks[task_id].attempt, robot, detail))
    reason = f'{robot} is lost: {command.reason}'
    if not (kept or is_planned):
        note_loss_at_work(state, robot, reason)
    changes += release_all(state, robot, reason, command.at, kept)
    return Applied((*changes, *free_all(state, robot, keeps_tools=bool(kept))))


def dissolve(state: LedgerState, command: DissolveUnit) -> Applied:
    """End the one life that a squad has in the ledger above it. What it says later is said by a
    former life, and counts for nothing (`join`)."""
    unit = command.unit
    if not state.is_of_units or state.is_present(unit) or state.is_dissolved(unit):
        return Applied()
    if unit in state.kept_work:
        return Applied()
    state.roster[unit] = RosterEntry(AFTERLIFE, False)
    forget_squad(state, unit)
    return Applied((Change('squad_dissolved', robot=unit, detail=command.reason),))


def recover(state: LedgerState, command: RecoverTeam) -> Applied:
    """Keep for ever that the team went on without a majority."""
    if command in state.recoveries:
        return Applied()
    state.recoveries = (*state.recoveries, command)
    state.turns_taken += TURNS_APART
    state.duty = msgspec.structs.replace(state.duty, number=state.duty.number + TURNS_APART)
    # Above squads, the log alone knew who else kept the ledger.
    lost = [] if state.is_of_units else sorted(set(state.roster) - set(command.survivors))
    state.leaving |= state.members.keys() - set(command.survivors)
    change = Change(
        'team_recovered',
        detail=f'{command.decided_by or "somebody"} had {", ".join(command.survivors)} go on '
        f'without {", ".join(lost) or "anybody else"}: {command.reason or "no reason given"}',
        data={
            'survivors': list(command.survivors),
            'lost': lost,
            'last_index': command.last_index,
            'decided_by': command.decided_by,
            'at': command.at,
        },
    )
    return Applied((change,))


def _keep_waits(state: LedgerState, correction: Correction) -> None:
    for name, kept in state.kept_work.items():
        if kept.lost_at is not None:
            state.kept_work[name] = KeptWork(kept.waits, correction.shift(kept.lost_at))


SECTION = Section(
    'members',
    Scope.EACH,
    fields=(
        *fields(LOST, 'members', 'roster', 'tickets', 'logs', 'kept_work', 'recoveries'),
        *fields(LOST, 'duty.leaving', 'duty.left', 'duty.heirs'),
        *(Field(name, LOST, lambda x: dict(sorted(x.items()))) for name in ('features', 'files')),
        set_field('leaving', LOST),
        Field('enabled', SHARED),
    ),
    rules={
        FoundGroup: found,
        DescribeRobot: describe,
        AdmitRobot: admit,
        NoteDepartures: note_departures,
        ForgetRobot: forget,
        JoinRobot: join,
        EnableFeatures: enable_features,
        RecordLog: record_log,
        LoseRobot: lose,
        KeepWork: keep_work,
        DissolveUnit: dissolve,
        RecoverTeam: recover,
        DismissRobot: requests.dismiss,
    },
    renamed=None,
    time_stepped=_keep_waits,
    restored=None,
)
