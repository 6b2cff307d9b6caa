# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Follows each task's visits, which lead to where the table has its loads.

A step that takes a known load claims the station that has it. It keeps the claim on its own first
stop while the load may be there instead, or while something may yet bring it there. A step also
claims a station at which its robot has found that it must work.

Most skills report what they move. For any other, the end of a step enters the planned move into
the table, as assumed.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

import msgspec
from msgspec.structs import replace

from muster.core.ledger.cargo import taken_in
from muster.core.ledger.features import Feature
from muster.core.ledger.jobs.steps import takes_picked_load
from muster.core.ledger.loads.counts import change_stock, follow_moves, note_miss, take_unknown
from muster.core.ledger.loads.history import newest_of
from muster.core.ledger.loads.kits import wait_for_kit
from muster.core.ledger.loads.table import LoadRow, Location
from muster.core.ledger.missions import steps_done
from muster.core.ledger.receipts import task_number
from muster.core.ledger.state import LedgerState
from muster.core.ledger.task import Task
from muster.core.loads import (
    CARRY,
    DROP,
    PICK,
    UNDER_WAY,
    UNNAMED,
    LoadEvent,
    named_load,
    picks_to_drop,
)
from muster.core.services.vehicles.types.config import VEHICLE
from muster.core.stations import Action, Visit, members_of, steps_of, visits_of
from muster.core.types import StepStatus, TaskState
from muster.core.waits import Wait, WaitKind

_NOT_PERFORMED = (StepStatus.SKIPPED, StepStatus.FAILED)


def follow_visits(state: LedgerState, task: Task, known: tuple[Visit, ...]) -> tuple[Visit, ...]:
    """Return a task's visits as they are now, and enter the moves that nobody has reported."""
    if task.found_empty:
        note_miss(state, task.found_empty)
        task = state.move(task, task.state, found_empty=msgspec.UNSET)
        unbegun = {'is_begun': False, 'is_counted': False, 'is_sensed': False}
        known = tuple(one if one.is_over else replace(one, **unbegun) for one in known)
    by_key, visits = {one.key: one for one in known}, []
    for planned in _plan(state, task, known):
        visit = by_key.get(planned.key, planned)
        if visit.station not in state.stations or (
            planned.is_retrieval and not _is_at(task, visit)
        ):
            visit = _renewed(visit, planned, state)
        visits.append(_followed(state, task, visit, planned))
    return tuple(visits)


def load_of(task: Task, index: int) -> str:
    """Return the name of the load that a step is to take, if that is known."""
    if name := named_load(steps_of(task.spec)[index].parameters):
        return name
    taken = taken_in(task, index) if task.spec.steps else task.cargo
    return taken.name if taken is not None else ''


def wait_for_load(state: LedgerState, task: Task) -> Wait | None:
    """Return the wait for a robot that still holds a load which the task is to take, or for the
    mission whose kit that load is part of."""
    if (row := _held_up_load(state, task)) is not None:
        return Wait(WaitKind.LOAD, row.holder, row.name)
    kept = [one for one in state.loads.under_way.values() if one.report.is_kept]
    steps = steps_of(task.spec) if kept or state.loads.filled else ()
    ahead = (n for n in range(task.spec.first_step, len(steps)) if steps[n].kind in (PICK, CARRY))
    names = {index: load_of(task, index) for index in ahead}
    for row in kept:
        if row.name in names.values() and row.location == Location.ROBOT:
            return Wait(WaitKind.LOAD, row.holder, row.name)
    return wait_for_kit(state, task, (x for n, x in names.items() if n >= steps_done(task)))


def first_load(task: Task) -> str:
    """Return the load that a task names first, unless it has taken any up."""
    picks = (one for one in steps_of(task.spec) if one.kind in (PICK, CARRY))
    first = None if task.cargo or task.loads else next(picks, None)
    return named_load(first.parameters) if first else ''


def _held_up_load(state: LedgerState, task: Task) -> LoadRow | None:
    """Return a task's first load if another task holds that and waits for a station. It could be
    one that this task has claimed."""
    row = state.loads.under_way.get(first_load(task)) if state.loads.under_way else None
    if row is None or row.location != Location.ROBOT or not state.all_have(Feature.KEPT_FACTS):
        return None
    wait = state.job_records[row.task_id].wait if row.task_id in state.job_records else None
    return row if wait and wait.kind is WaitKind.STATION and row.task_id != task.id else None


def unclaimed_source(state: LedgerState, task: Task, visits: Sequence[Visit]) -> str:
    """Return the station in which another task has put the load of a task that is no mission,
    and that cannot claim it while a robot has it."""
    spec, name = task.spec, named_load(task.spec.parameters)
    if spec.steps or spec.kind not in (PICK, CARRY) or not spec.stops or task.cargo is not None:
        return ''
    row = state.loads.outermost(name)
    if row is None or row.location != Location.STATION or task.robot in state.vehicles:
        return ''
    known = {*(one.station for one in visits), *(stop.place for stop in spec.stops)}
    if row.holder in known or not _is_of_other(state, task, row):
        return ''
    plan = _plan(state, replace(task, state=TaskState.PENDING), visits)
    return next((x.wanted for x in plan if x.is_retrieval and x.wanted == row.holder), '')


def has_put(state: LedgerState, task: Task, visit: Visit) -> bool:
    """Return whether the table has the load of a visit in its station, put there by this task."""
    rows = map(state.loads.rows.get, visit.loads)
    is_there = any(one and (one.task_id, one.holder) == (task.id, visit.station) for one in rows)
    return is_there and visit.is_counted and state.all_have(Feature.KEPT_FACTS)


def _is_at(task: Task, visit: Visit) -> bool:
    """Return whether a robot may have been admitted for a visit, so that it must not change."""
    if task.state is TaskState.PENDING:
        return False
    progress = task.progress
    if not task.spec.steps or task.state.is_final:
        return True
    if progress is None or not task.includes(progress.attempt):
        return False
    return (visit.step, 0) < (progress.step, progress.action is not None)


def _renewed(visit: Visit, planned: Visit, state: LedgerState) -> Visit:
    """Return a planned visit with the claim and the turn that it has so far."""
    is_kept = visit.station in state.stations and not visit.is_over
    return replace(planned, turn=visit.turn, station=visit.station if is_kept else planned.station)


def _plan(state: LedgerState, task: Task, known: Sequence[Visit]) -> list[Visit]:
    steps, plan = steps_of(task.spec), list(visits_of(task.spec, state.station_configs()))
    is_for_vehicle = task.spec.robot in state.vehicles or VEHICLE in task.spec.capabilities
    if not state.stations or is_for_vehicle:  # A vehicle goes only where its order says.
        return plan
    for index in (n for n, one in enumerate(steps) if one.kind in (PICK, CARRY) and one.stops):
        others = [one for one in plan if (one.step, one.action) != (index, 'take')]
        stated = [one for one in plan if (one.step, one.action) == (index, 'take')]
        plan = [*_takes(state, task, index, stated, known), *others]
    keys = {one.key for one in plan}
    for one in _unstated(state, task):
        plan += [one] * (one.key not in keys)
        keys.add(one.key)
    return sorted(plan, key=lambda one: one.step)


def _takes(
    state: LedgerState, task: Task, index: int, stated: list[Visit], known: Sequence[Visit]
) -> list[Visit]:
    """Return the visits by which a step takes its load. `stated` has that of its first stop."""
    before = [one for one in known if (one.step, one.action) == (index, 'take')]
    keys = {one.key for one in before}
    is_fixed = _is_at(task, Visit(step=index, action='take', wanted=''))
    if is_fixed or index < task.spec.first_step:
        return [*(x for x in stated if x.key in keys), *(x for x in before if x.is_retrieval)]
    name = load_of(task, index)
    row = state.loads.outermost(name) if name and not _is_moved_before(task, index) else None
    sources = members_of(stated[0].wanted, state.station_configs()) if stated else []
    if row is None or row.location == Location.UNKNOWN:
        # A named load that is missing uses the task's retries, and does not wait for stock.
        lacking = {
            x.place for x in task.findings or () if (x.event, x.name) == (LoadEvent.ABSENT, name)
        }
        return [] if sources and lacking.issuperset(sources) else stated
    if row.report.is_assumed and not row.was_moved:
        return stated
    is_own = row.task_id == task.id and row.report.event in UNDER_WAY
    is_lifted = any(one.is_over and not one.is_retrieval for one in before)
    if row.location == Location.STATION and row.holder in sources and not is_lifted:
        return stated
    is_needed = is_lifted or _may_be_at(state, task, row, sources)
    if row.location != Location.STATION or row.holder not in state.stations:
        return stated if is_needed else []
    if is_needed and not is_lifted and _is_awaited(state, task, row, sources):
        return stated
    # No other task may claim a load that an earlier attempt has left in a station.
    claim = row.holder if is_own else ''
    visit = Visit(step=index, action='take', wanted=row.holder, loads=(name,), station=claim)
    return [*(stated if is_needed else ()), visit]


def _is_moved_before(task: Task, index: int) -> bool:
    """Return whether a step that has yet to run may move this step's load first."""
    name, progress = load_of(task, index), task.progress
    is_begun = progress is not None and task.is_held and task.includes(progress.attempt)
    first = progress.step if progress is not None and is_begun else task.spec.first_step
    earlier = enumerate(task.spec.steps[first:index], first)
    return any(
        step.command or (step.kind in (PICK, CARRY) and load_of(task, number) in ('', name))
        for number, step in earlier
    )


def _may_be_at(state: LedgerState, task: Task, row: LoadRow, sources: Sequence[str]) -> bool:
    """Return whether a load that the table has elsewhere may be or arrive at the first stop."""
    if row.location not in (Location.PLACE, Location.STATION):
        return True
    if row.report.event in (*UNDER_WAY, LoadEvent.FOUND) and not _is_of_other(state, task, row):
        return False
    stations = [state.stations[name] for name in sources]
    is_unlisted = any(one.available > len(one.loads) for one in stations)
    return is_unlisted or _is_awaited(state, task, row, sources)


def _is_awaited(state: LedgerState, task: Task, row: LoadRow, sources: Sequence[str]) -> bool:
    """Return whether equipment or another task may yet bring a load to the first stop."""
    stations, jobs = [state.stations[name] for name in sources], state.job_records
    if not stations or any(one.available > len(one.loads) for one in stations):
        return False
    if any(one.config.is_reported for one in stations) or _is_of_other(state, task, row):
        return True
    wanted = {*sources, *(one.config.group for one in stations)}
    older = (x for x in (*jobs.active(), *jobs.heads()) if task_number(x) < task_number(task.id))
    return any(
        one.action == 'put' and one.wanted in wanted and not one.is_over
        for task_id in older
        for one in jobs[task_id].visits
    )


def _is_of_other(state: LedgerState, task: Task, row: LoadRow) -> bool:
    """Return whether the last task that has moved a load is another one, and still open."""
    other = state.tasks.get(row.task_id)
    return other is not None and other.id != task.id and not other.state.is_final


def _unstated(state: LedgerState, task: Task) -> Iterator[Visit]:
    """Yield the visits to stations that the steps do not name."""
    steps, place = steps_of(task.spec), ''
    for index, step in enumerate(steps):
        place = step.stops[-1].place if step.stops else place
        is_here = step.kind == DROP and not (step.stops or step.into) and place in state.stations
        if is_here and (picks := picks_to_drop(steps, index)):
            amount = 1 if named_load(step.parameters) else len(picks)
            yield Visit(step=index, action='put', wanted=place, amount=amount)
    for one in task.findings or ():
        if one.place not in state.stations or one.step >= len(steps) or not steps[one.step].stops:
            continue
        if one.event == LoadEvent.BARRED_PUT:
            action: Action = 'use' if steps[one.step].into else 'put'
            yield Visit(step=one.step, action=action, wanted=one.place)
        elif one.event == LoadEvent.BARRED_TAKE:  # The table need not have a load for it there.
            yield Visit(step=one.step, action='use', wanted=one.place)


def _followed(state: LedgerState, task: Task, visit: Visit, planned: Visit) -> Visit:
    steps = steps_of(task.spec)
    status = steps[visit.step].status
    if visit.action == 'use':  # A takeover may repeat its step.
        is_over = status in StepStatus.FINAL and not _may_be_repeated(state, task, visit.step)
        is_over |= visit.step < steps_done(task)
        station = '' if visit.is_over and not is_over else visit.station
        return replace(visit, is_over=is_over, station=station)
    if visit.is_over or status in _NOT_PERFORMED:
        return replace(visit, is_over=True)
    visit = with_loads(state, task, visit, planned)
    is_done = task.state is TaskState.DONE
    reached = len(steps) if is_done else task.progress.step if task.progress else 0
    if visit.is_retrieval:
        row = state.loads.outermost(visit.loads[0]) if visit.loads else None
        return replace(visit, is_over=is_done or row is None or row.holder != visit.wanted)
    cargo = task.cargo  # A clean-up inherits it from its mission, without an attempt.
    is_lifted = bool(
        cargo and cargo.attempt and (cargo.step, 'take') == (visit.step, visit.action)
    )
    if not (visit.step < reached or is_lifted):
        return visit
    if visit.amount and visit.station in state.stations:
        (_assume_take if visit.action == 'take' else _assume_put)(state, task, visit)
        follow_moves(state, counted_at=visit.station if visit.is_sensed else '')
    return replace(visit, is_over=True, is_counted=True)


def _may_be_repeated(state: LedgerState, task: Task, index: int) -> bool:
    """Return whether a command is done, and the mission still has the load that it was to take. A
    person may have it repeated, while the robot stands in the way of any other claimant."""
    is_done = steps_of(task.spec)[index].status == StepStatus.DONE and not task.state.is_final
    return is_done and state.all_have(Feature.KEPT_FACTS) and takes_picked_load(state, task, index)


def _amount(state: LedgerState, visit: Visit, planned: Visit) -> int:
    """A part that is taken out of a container leaves the station as full as it was."""
    if visit.action != 'take' or not planned.loads:
        return planned.amount
    row = state.loads.rows.get(planned.loads[0])
    is_packed = row is not None and row.location == Location.LOAD
    return 0 if is_packed or (visit.is_begun and not visit.amount) else planned.amount


def with_loads(state: LedgerState, task: Task, visit: Visit, planned: Visit) -> Visit:
    """Return an open visit with the number and the names of its loads."""
    visit = replace(visit, amount=_amount(state, visit, planned))
    if not task.spec.steps and task.state is TaskState.EXECUTING:
        visit = replace(visit, is_begun=visit.action == 'take' or task.cargo is not None)
    if visit.loads or not visit.is_begun:
        return visit
    moved = _reported(task, visit)
    return replace(visit, loads=tuple(name for name in moved if not name.startswith(UNNAMED)))


def _reported(task: Task, visit: Visit) -> list[str]:
    """Return the loads of a visit that its robot has reported."""
    held = picks_to_drop(task.spec.steps, visit.step) if visit.action == 'put' else ()
    return [name for name, one in newest_of(task).items() if one.step in (visit.step, *held)]


def _assume_take(state: LedgerState, task: Task, visit: Visit) -> None:
    if _reported(task, visit) or _was_delivered(state, task, visit):
        return
    table, name = state.loads, visit.station
    rows = (table.rows.get(one) for one in visit.loads)
    listed = [x for x in rows if x and (x.location, x.holder) == (Location.STATION, name)]
    for row in listed:
        table.locate(row.name, Location.GONE, name, state.last_stamp)
    if listed or visit.is_counted or _was_seen_elsewhere(state, task, visit):
        return
    if visit.loads:
        change_stock(state, name, -1, visit.loads[0])
    else:
        take_unknown(state, name)


def _was_seen_elsewhere(state: LedgerState, task: Task, visit: Visit) -> bool:
    """Return whether a task's own robot has found its load in another station than a visit's."""
    row = state.loads.rows.get(visit.loads[0]) if visit.loads else None
    if row is None or row.location != Location.STATION or row.holder == visit.station:
        return False
    seen = {(x.name, x.place) for x in task.findings or () if x.event == LoadEvent.SEEN}
    return (row.name, row.holder) in seen and state.all_have(Feature.KEPT_FACTS)


def _was_delivered(state: LedgerState, task: Task, visit: Visit) -> bool:
    """Return whether a delivery has had nothing to fetch, because its load was at its goal."""
    step = steps_of(task.spec)[visit.step]
    row = state.loads.outermost(named_load(step.parameters)) if step.kind == CARRY else None
    if row is None or not row.was_moved or row.location not in (Location.STATION, Location.PLACE):
        return False
    goal = step.stops[-1].place
    return row.holder in (goal, *members_of(goal, state.station_configs()))


def _assume_put(state: LedgerState, task: Task, visit: Visit) -> None:
    """The report of a drop may follow the end of its step, or die with its robot."""
    table, name, at = state.loads, visit.station, state.last_stamp
    named = named_load(steps_of(task.spec)[visit.step].parameters)
    reported = _reported(task, visit)
    if not any(one.kind in (PICK, CARRY) for one in steps_of(task.spec)):
        robot = task.progress.robot if task.progress is not None else task.robot
        reported = [*newest_of(task), *(x.name for x in table.held_by(Location.ROBOT, robot))]
    if reported := [one for one in reported if named in ('', one) or one.startswith(UNNAMED)]:
        for row in filter(None, map(table.rows.get, reported)):
            if row.location == Location.ROBOT and not task.hand_over:
                table.locate(row.name, Location.STATION, name, at)
    elif visit.loads:
        for load in visit.loads:
            table.locate(load, Location.STATION, name, at, is_assumed=True)
    elif not visit.is_counted:
        change_stock(state, name, visit.amount)
