# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells a body which stations there are, and which loads the ledger has in its hands."""

from __future__ import annotations

import math
from collections.abc import Iterator

from msgspec.structs import replace

from muster.core.coordinator.base.effects import RuleHands
from muster.core.coordinator.execution.work_state import WorkState
from muster.core.ledger.features import BASELINE
from muster.core.ledger.hand_over.parts import LOADER_MEETS
from muster.core.ledger.jobs.visits import load_of
from muster.core.ledger.loads.access import where_lying
from muster.core.ledger.loads.table import Location
from muster.core.ledger.task import Task
from muster.core.load_kinds import speeds_after_steps
from muster.core.loads import CARRY, LIES_AT_M, PICK, TO_ROBOT, UNNAMED, hint_for_skill
from muster.core.stations import members_of, steps_of
from muster.core.types import Cargo, HiddenLoads, Stop, TaskId, TaskSpec, TaskState, separation


class HandRules:
    """Serves one robot, for the life of its process."""

    def __init__(self, state: WorkState) -> None:
        self._state = state
        self._told = RuleHands()
        self._basis: object = None
        self._inherited: tuple[tuple[TaskId, Cargo], ...] | None = None
        """None until the robot knows its pose, and a lease shows that its ledger is new."""

    def tick(self, step: int) -> None:
        """Send the rules if they have changed. `step` is that of the mission, from 1, or 0."""
        state, running = self._state, self._state.running
        config, ledger = state.config, state.replica.ledger
        current = running.spec.steps[step - 1] if running is not None and step else None
        # A command admits no hands: its mission may end while the machine still runs.
        station = current.station if current is not None and not current.command else ''
        work = running and running.spec, step
        basis = state.replica.applied_index, work, state.has_lease, state.report.is_fit
        if basis == self._basis or not ledger.all_have(BASELINE):
            return
        self._basis = basis
        if (
            self._inherited is None
            and state.has_lease
            and (state.report.is_fit or state.is_stopped)
        ):
            self._inherited = (*self._in_hands(), *self._cut_off_grasp())
        rules = RuleHands(
            stations={name: one.capacity for name, one in config.stations.items()},
            named=tuple(members_of(station, config.stations)),
            busy=tuple(name for name, one in ledger.stations.items() if one.open_command),
            keeps_reports=True,
            inherited=self._inherited or (),
            reaches={k: x.reach.metres for k, x in config.stations.items() if x.reach},
            containers=config.containers,
            meeting=self._meeting(step),
        )
        if config.load_kinds:
            rules = self._with_speeds(rules, step)
        if rules != self._told:
            self._told = rules
            state.outbox.rule_hands(rules)

    def _meeting(self, step: int) -> str:
        """The place stays after an attempt, because its load may be set down in an errand."""
        running, ledger = self._state.running, self._state.replica.ledger
        if running is None or running.errand is not None:
            return self._told.meeting
        task = ledger.tasks.get(running.task_id)
        is_loader = task is not None and task.hand_over and task.hand_over.parts[0] == task.id
        is_early = is_loader and step <= LOADER_MEETS + 1
        return running.spec.steps[LOADER_MEETS - 1].stops[0].place if is_early else ''

    def _with_speeds(self, rules: RuleHands, step: int) -> RuleHands:
        state, ledger = self._state, self._state.replica.ledger
        kinds, hidden = state.config.load_kinds, ledger.duty.hidden_loads or HiddenLoads()
        spec = state.running.spec if state.running is not None else TaskSpec(kind='')
        aboard = [hidden.aboard.get(state.config.me, math.inf)]
        if step > 1 and any(one.transfer == TO_ROBOT for one in spec.steps):
            aboard.append([*speeds_after_steps(kinds, spec)][step - 2][1])
        return replace(
            rules,
            load_kinds=dict(kinds),
            load_kind=spec.load_kind,
            packed_speeds=hidden.packed,
            aboard_speed=min(aboard),
        )

    def _in_hands(self) -> tuple[tuple[TaskId, Cargo], ...]:
        """A task that is done has meant the robot to keep its load. One that a machine has put on
        the robot has no position, and is not in the hands."""
        ledger = self._state.replica.ledger
        rows = ledger.loads.held_by(Location.ROBOT, self._state.config.me)
        tasks = ((x, ledger.tasks.get(x.task_id)) for x in rows if x.report.at is not None)
        return tuple(
            _inherited(task, replace(row.report, is_kept=task.state is not TaskState.DONE))
            for row, task in tasks
            if task is not None and task.spec.robots_needed == 1
        )

    def _cut_off_grasp(self) -> Iterator[tuple[TaskId, Cargo]]:
        """Yield the pick, without an event, whose hands may have closed after the process died."""
        state = self._state
        roadmap, tasks = state.config.roadmap, state.replica.ledger.tasks.values()
        here = roadmap.on_level(state.report.pose)
        begun = (x for x in tasks if x.attempt and x.robot and x.state is not TaskState.DONE)
        me = state.config.me
        # Several tasks may begin at one stop, but the robot was working on only one of them.
        for task in sorted(
            begun, key=lambda one: (me not in (one.cut_off or ()), -one.awarded_at)
        ):
            index = task.progress.step if task.progress is not None else 0
            for source, name in self._sources(task, index):
                if (at := roadmap.pose_of(source)) and separation(at, here) < 2 * LIES_AT_M:
                    attempt = (task.cut_off or {}).get(me, task.attempt - task.is_held)
                    yield _inherited(
                        task, Cargo(name, '', attempt, source, step=index, is_kept=True)
                    )
                    return

    def _sources(self, task: Task, index: int) -> Iterator[tuple[Stop, str]]:
        """Yield each place from which a step may take a load, with that load's name."""
        for step in steps_of(task.spec)[index : index + 1]:
            if step.kind in (PICK, CARRY) and step.stops:
                stop, name = step.stops[0], load_of(task, index)
                yield stop, self._container_at(stop.place) or f'{UNNAMED} of {task.id}'
                row = self._state.replica.ledger.loads.outermost(name)
                if row is not None and (source := where_lying(row)):
                    yield source, name
                # A squad's table lacks what only the group above knows.
                hint = hint_for_skill(TaskSpec(kind=step.kind, parameters=step.parameters))
                yield from ((spot, name) for spot in (hint.spots if hint else ()))

    def _container_at(self, place: str) -> str:
        """Return the load with contents that the table has at a place, or nothing."""
        table = self._state.replica.ledger.loads
        rows = (*table.held_by(Location.STATION, place), *table.held_by(Location.PLACE, place))
        return next((one.name for one in rows if table.held_by(Location.LOAD, one.name)), '')


def _inherited(task: Task, cargo: Cargo) -> tuple[TaskId, Cargo]:
    """Reports are numbered by attempt and not by load, and the ledger drops a repeated number. A
    new process therefore goes on from the attempt's last report of any load."""
    numbers = (one.number for one in task.loads or () if one.attempt == cargo.attempt)
    return task.id, replace(cargo, number=max((cargo.number, *numbers)))
