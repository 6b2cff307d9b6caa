# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""I1: an exclusive task is executed by at most one robot, or one coalition, at any instant.

An execution lasts from the skill server's `execution_started` to its `execution_ended`. A robot
that is killed never tells the end: its body goes on with the last command until the command times
out, so its execution ends that long after the process exited. A suspension divides an attempt into
two executions.

A report can be late or wrong. If a simulator has recorded the commands that reached the bodies,
the reports only say which task those belong to, and the commands say when its execution ended.
"""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, replace
from itertools import pairwise

import msgspec
import numpy as np

from muster.core.coordinator.execution.right_of_way import way_out_of
from muster.core.coordinator.execution.way_ahead import WAY_AHEAD
from muster.core.coordinator.execution.way_home import WAY_HOME
from muster.core.types import RobotId, TaskId
from muster.invariants.commands import Commands
from muster.invariants.record import COMMANDS_MEASURED, PROCESS_EXITED, History, Record, ledger_of
from muster.invariants.verdict import Offence, Verdict

_ERRANDS = (way_out_of(''), WAY_AHEAD, WAY_HOME)
"""Prefixes of the walks that a robot starts by itself. Their ids are unique per robot only."""


@dataclass(frozen=True)
class Execution:
    """One robot at work on one attempt of a task, [s] on the node clock."""

    task_id: TaskId
    attempt: int
    robot: RobotId
    begin: float
    end: float = math.inf
    opened_by: Record | None = None
    closed_by: Record | None = None
    """The `execution_ended` or `execution_suspended`, or the exit of the killed process."""

    @property
    def was_cut(self) -> bool:
        """The robot's process died at it."""
        return self.closed_by is not None and self.closed_by.kind == PROCESS_EXITED


class SingleExecution:
    """The checker, which simulations and records share. It takes executions in order of time."""

    def __init__(self) -> None:
        self.under_way: dict[TaskId, list[Execution]] = {}

    def begin(self, new: Execution, is_coalition: bool) -> list[Offence]:
        """Return an offence for each other execution of the task that lasts into this one."""
        others = [one for one in self.under_way.get(new.task_id, ()) if one.end > new.begin]
        others = [one for one in others if not _has_ended_before(one, new)]
        self.under_way[new.task_id] = [*others, new]
        return [_overlap(one, new) for one in others if not _are_partners(one, new, is_coalition)]

    def end(self, task_id: TaskId, robot: RobotId) -> None:
        """Close an execution whose end was not known when it began."""
        if others := [one for one in self.under_way.pop(task_id, ()) if one.robot != robot]:
            self.under_way[task_id] = others


def _has_ended_before(one: Execution, new: Execution) -> bool:
    """One process numbers its events in their order, although their stamps may step back."""
    end, start = one.closed_by, new.opened_by
    if end is None or start is None or one.end > end.at:
        return False
    is_same = (end.robot, end.incarnation) == (start.robot, start.incarnation)
    return is_same and end.sequence < start.sequence


def executions(history: History, command_timeout_s: float) -> list[Execution]:
    """All executions, in the order in which they began.

    Parameters
    ----------
    command_timeout_s : how long a body goes on after its process has died, on the node clock.
    """
    found = stream_executions(history, command_timeout_s)
    return sorted(found, key=lambda one: (one.begin, one.robot))


def stream_executions(history: History, command_timeout_s: float) -> Iterator[Execution]:
    """As `executions`, one at a time as they end."""
    opened: dict[tuple[RobotId, int, TaskId, int], Record] = {}
    exits: dict[RobotId, Record] = {}
    for record in history:
        key = (record.robot, record.incarnation, record.task_id, record.attempt)
        if record.kind in ('execution_started', 'execution_resumed'):
            last_exit = exits.get(record.robot)
            if last_exit is not None and record.at <= last_exit.at:
                # The event was still on its way when its process died.
                yield _execution(record, last_exit.at + command_timeout_s, last_exit)
            else:
                opened.setdefault(key, record)
        elif record.kind in ('execution_ended', 'execution_suspended') and key in opened:
            yield _execution(opened.pop(key), record.at, record)
        elif record.kind == PROCESS_EXITED:
            exits[record.subject] = record
            # The last words of a dying process may be heard after its exit: an execution that
            # began later belongs to its next life.
            died = [
                key
                for key, begun in opened.items()
                if begun.robot == record.subject and begun.at <= record.at
            ]
            for key in died:
                yield _execution(opened.pop(key), record.at + command_timeout_s, record)
    yield from (_execution(begun, math.inf, None) for begun in opened.values())


def check_single_execution(history: History, command_timeout_s: float = 0.5) -> Verdict:
    """Check I1. Tasks that the ledger calls not exclusive are left out."""
    ledger = ledger_of(history)
    by_task: dict[tuple[TaskId, RobotId], list[Execution]] = defaultdict(list)
    found = executions(history, command_timeout_s)
    measured = next((one for one in history if one.kind == COMMANDS_MEASURED), None)
    commands = msgspec.convert(measured.data, Commands) if measured else Commands()
    for one in _as_commanded(found, commands, history) if commands.received else found:
        if one.task_id not in ledger or ledger[one.task_id].exclusive:
            owner = one.robot if one.task_id.startswith(_ERRANDS) else ''
            by_task[one.task_id, owner].append(one)
    offences, gaps = list[Offence](), list[tuple[float, TaskId]]()
    for (task_id, _), task in by_task.items():
        checker = SingleExecution()
        is_coalition = task_id in ledger and ledger[task_id].robots_needed > 1
        offences += (found for one in task for found in checker.begin(one, is_coalition))
        for earlier, later in pairwise(task):
            is_start = later.opened_by and later.opened_by.kind == 'execution_started'
            if is_start and not _are_partners(earlier, later, is_coalition):
                gaps.append((later.begin - earlier.end, task_id))
    count = sum(map(len, by_task.values()))
    evidence = f'{count} executions of {len(by_task)} exclusive tasks, {len(gaps)} handed over'
    if gaps:
        evidence += '; shortest gap {:.2f} s ({})'.format(*min(gaps))
    if commands.received:
        evidence += '; by the commands that reached the bodies'
    elif measured is not None:
        evidence += f"; by the robots' reports only: {measured.detail}"
    return Verdict(
        invariant='I1',
        promise='no double execution',
        checked=count,
        evidence=evidence,
        offences=tuple(offences),
    )


def _as_commanded(
    found: list[Execution], commands: Commands, history: History
) -> Iterator[Execution]:
    """The executions with the ends that the commands show, as far as those were recorded."""
    at, steady = np.array(sorted((x.at, x.steady) for x in history if not x.robot)).T
    for index, one in enumerate(found):
        is_recorded = one.robot in commands.received and one.end <= commands.until_s
        if one.closed_by is None or not is_recorded:
            yield one
            continue
        following = next((x.begin for x in found[index + 1 :] if x.robot == one.robot), math.inf)
        end = commands.driven_on_until(one.robot, one.end, following)
        if one.closed_by.kind == 'execution_suspended':
            end = commands.walked_until(one.robot, one.end, following) or end
        if end is None:
            admitted = one.closed_by.data.get('last_command_s', one.closed_by.at)
            last = commands.last_at_work(one.robot, one.begin, admitted, one.end)
            # Leases allow for the command timeout on the steady clock. A slow simulator stretches
            # it, which no real body does.
            timed_out = np.interp(np.interp(last, at, steady) + commands.timeout_s, steady, at)
            end = min(one.end, last + commands.timeout_s, float(timed_out))
        yield replace(one, end=end)


def _execution(begun: Record, end: float, closed_by: Record | None) -> Execution:
    return Execution(begun.task_id, begun.attempt, begun.robot, begun.at, end, begun, closed_by)


def _are_partners(earlier: Execution, later: Execution, is_coalition: bool) -> bool:
    return is_coalition and earlier.attempt == later.attempt and earlier.robot != later.robot


def _overlap(earlier: Execution, later: Execution) -> Offence:
    until = 'and never ended' if math.isinf(earlier.end) else f'until {earlier.end:.2f} s'
    proof = (earlier.opened_by, earlier.closed_by, later.opened_by)
    return Offence(
        f'{later.robot} began {later.task_id} (attempt {later.attempt}) at {later.begin:.2f} s '
        f'while {earlier.robot} was at it (attempt {earlier.attempt}) {until}',
        tuple(record for record in proof if record is not None),
    )
