# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Follows each load from the step that takes it up until it is delivered or left.

The tracker outlives the steps of a mission, so it tells later skills what the robot should be
holding. Its reports become the loads' history in the ledger (`ledger.loads.history`).
"""

from __future__ import annotations

import contextlib
import math
from collections.abc import Collection, Mapping
from dataclasses import dataclass

from msgspec.structs import replace

from muster.core.coordinator.base.config import DRIVE
from muster.core.coordinator.execution.unloading import LET_GO
from muster.core.loads import (
    CARRY,
    DROP,
    LIES_AT_M,
    PICK,
    TRAIL_M,
    UNNAMED,
    LoadEvent,
    access_in,
    last_seen,
    named_load,
)
from muster.core.types import (
    LEVEL_MARK,
    Cargo,
    ConfigurationError,
    Outcome,
    Pose2D,
    Stop,
    TaskId,
    separation,
)
from muster.execution.execution import Execution
from muster.execution.skills import FALLEN, SHUT, BodyView, SkillStep
from muster.execution.values import Trouble
from muster.runtime.files.world_file import World
from muster.runtime.routes import roadmap_of

HANDS_M = 0.3
"""[m] ahead of a robot at which a load that it cannot recognise is taken to be."""
OWN_M = 0.6
"""[m] from a place within which a load is its own, even if another place is nearer."""
WITH_LOAD_M = 0.25
"""[m] from a load within which another one may be in it."""
WALKING_M_S = 0.15
"""[m/s] from which a load that leaves the hands was not meant to."""
MOST_REPORTS = 32
"""That wait for the coordinator, which reads them several times a second."""


@dataclass
class _Tracked:
    task: TaskId
    cargo: Cargo
    """The newest report."""
    lies_at: Pose2D | None = None
    """Where it has left the hands; None while it is in them."""
    is_released: bool = False
    """A skill has opened the hands on purpose."""
    is_opening: bool = False
    """They were told to open, and go on with that even if a stop ends the attempt."""
    stayed_at: Pose2D | None = None
    """Where it was last seen, if that was out of reach. Some perception does not follow a held
    load, so this counts only once the load is out of sight."""
    taken_at: Pose2D | None = None
    """Where the robot stood at a stop when somebody took the load from its hands."""


@dataclass
class _Grasp:
    """A grasp whose skill has not reported a load yet."""

    execution: Execution
    target: str
    at: Pose2D
    is_interrupted: bool = False


class LoadTracker:
    """Tracks the loads of one body. Any thread may read `reports`."""

    def __init__(self, world: World) -> None:
        self.reports: tuple[tuple[TaskId, Cargo], ...] = ()
        self._loads: dict[str, _Tracked] = {}
        self._handed_over: list[_Tracked] = []
        self._given_up: dict[str, _Tracked] = {}
        """The loads that were reported as left, while the hands have yet to open."""
        self._taken_by: Execution | None = None
        self._grasp: _Grasp | None = None
        self._was_closing = False
        self._counted: dict[tuple[TaskId, int], int] = {}
        """The number of the last report of each attempt that may report again."""
        self._seen_before: Mapping[str, Pose2D] = {}
        """The loads in sight when the hands last began to close."""
        self.take_world(world)

    def take_world(self, world: World) -> None:
        """Go by another version of the site."""
        self._world, self.places = world, roadmap_of(world).places

    @property
    def is_holding(self) -> bool:
        """A load was taken up, and nothing has shown that it left the hands."""
        return any(one.lies_at is None for one in self._loads.values())

    @property
    def in_hands(self) -> list[str]:
        return [name for name, one in self._loads.items() if one.lies_at is None]

    @property
    def holds_named_load(self) -> bool:
        return any(self.is_in_hands(x) and not x.startswith(UNNAMED) for x in self._loads)

    def is_in_hands(self, name: str) -> bool:
        return name in self._loads and self._loads[name].lies_at is None

    def is_own(self, name: str) -> bool:
        """Return whether a load is in the hands, or was given up and has yet to leave them."""
        return self.is_in_hands(name) or name in self._given_up

    def place_of_load(self, attempt: tuple[TaskId, int]) -> str | None:
        """Return the place of an attempt's newest load; None if it has no load."""
        loads = (
            x.cargo for x in reversed(self._loads.values()) if (x.task, x.cargo.attempt) == attempt
        )
        return next((one.place for one in loads), None)

    def report_finding(self, execution: Execution, event: str, name: str, station: str) -> None:
        """Tell the ledger one of the `FINDINGS`."""
        step = execution.spec.first_step
        cargo = Cargo(name, '', execution.attempt, Stop(), step=step)
        at = self.places.get(station) or execution.spec.stops[-1].pose
        self._report(_Tracked(execution.task_id, cargo), event, at, station)

    def inherit(self, task: TaskId, cargo: Cargo, view: BodyView) -> bool:
        """Take a load that an earlier process held. Return whether it is still in the hands."""
        if not cargo.event:
            return self._inherit_catch(task, cargo, view)
        name, last = cargo.name, cargo.at or view.pose
        if name in self._loads:  # A new attempt has found it there.
            return False
        load = _Tracked(task, replace(cargo, is_kept=False))
        if is_in_hands(view, name) and (view.is_holding or not cargo.is_kept):
            self._loads[name] = load
            return True
        if name in view.objects or separation(last, view.pose) < TRAIL_M + LIES_AT_M:
            load.cargo = replace(load.cargo, is_assumed=name not in view.objects)
            self._leave(load, view, self.places)
        else:  # Somebody has moved the robot, so only the last report says where to look.
            self._report(load, LoadEvent.CARRIED, last)
        return False

    def _inherit_catch(self, task: TaskId, cargo: Cargo, view: BodyView) -> bool:
        """The hands may have closed on a load after their process had died."""
        name = next((one for one in view.held if one not in self._loads), '')
        if not view.is_holding or (self._loads and not name) or self._grasp is not None:
            return False
        seen = loads_in_sight(view)
        metres, nearest = nearest_place(hands_of(view), seen)
        # A part of the expected container may be nearer to the hands than the container is.
        is_part = cargo.name in seen and separation(seen[cargo.name], seen[nearest]) < WITH_LOAD_M
        name = name or (nearest if metres < OWN_M and not is_part else cargo.name)
        cargo = replace(cargo, name=name, is_kept=False, is_assumed=name not in view.held)
        load = self._loads[name] = _Tracked(task, cargo)
        # The robot may have walked on before its process died, so the load is from its stop.
        self._report(load, LoadEvent.PICKED, self._position(name, view), cargo.source.place)
        return True

    def keep(self, view: BodyView) -> None:
        """Record that the loads stay in the hands for now, although they were given up."""
        for name, load in self._loads.items():
            if load.lies_at is None and not load.cargo.is_kept:
                self._report(load, LoadEvent.CARRIED, self._position(name, view), is_kept=True)

    def handed_over(self, execution: Execution) -> tuple[str, ...]:
        """Return `BodyView.handed_over`. From now on, the robot no longer owes these loads."""
        spec = execution.spec
        if spec.kind != DROP or not (self._handed_over or self._loads):
            return ()
        goals = [self.places.get(stop.place, stop.pose) for stop in spec.stops]

        def is_received(load: _Tracked) -> bool:
            at = load.taken_at
            if at is None or named_load(spec.parameters) not in ('', load.cargo.name):
                return False
            return _belongs(load, execution) and all(separation(at, x) <= LIES_AT_M for x in goals)

        for load in list(filter(is_received, self._loads.values())):
            self._hand_over(load)
        return tuple(load.cargo.name for load in filter(is_received, self._handed_over))

    def _hand_over(self, load: _Tracked) -> None:
        self._report_release(load)
        self._handed_over.append(self._loads.pop(load.cargo.name))

    def _report_release(self, load: _Tracked, is_kept: bool = False) -> None:
        assert load.lies_at is not None and load.taken_at is not None
        metres, place = nearest_place(load.taken_at, self.places)
        place = place if metres < LIES_AT_M else ''
        self._report(load, LoadEvent.RELEASED, load.lies_at, place, is_kept=is_kept)

    def owed_by(self, execution: Execution, view: BodyView) -> dict[str, Pose2D | None]:
        """Return `BodyView.loads`. A drop also takes on what another task has picked."""
        return {
            name: one.lies_at or (None if is_in_hands(view, name) else self._position(name, view))
            for name, one in self._loads.items()
            if _belongs(one, execution) or (execution.spec.kind == DROP and one.lies_at is None)
        }

    def follow(self, step: SkillStep, view: BodyView, execution: Execution | None) -> None:
        """Note what a step takes up, and what has left the hands or moved on."""
        if not view.is_holding or (step.grip and not self._was_closing):
            self._seen_before = view.objects
        self._was_closing = bool(step.grip)
        if execution is not None and (self._loads or execution.cargo is not None):
            self._take_up(step, view, execution)
        is_shared = execution is not None and execution.spec.robots_needed > 1
        for name, load in list(self._loads.items()):
            load.is_released &= step.outcome in (None, Outcome.SUCCEEDED)
            if load.lies_at is not None:
                continue
            at = self._position(name, view)
            if name in view.objects and not is_shared:
                is_far = 2 * LIES_AT_M < separation(view.pose, view.objects[name]) < math.inf
                load.stayed_at = at if is_far and name not in view.held else None
            if load.stayed_at is not None and name not in view.objects:
                load.lies_at, load.stayed_at = load.stayed_at, None
                self._report(load, LoadEvent.LOST, load.lies_at)
            elif not (view.is_holding if is_shared else is_in_hands(view, name)):
                load.lies_at = at
                self._note_gone(load, view, execution)
            elif separation(at, load.cargo.at or at) > TRAIL_M:
                at = replace(at, yaw=round(view.pose.yaw, 2))
                self._report(load, LoadEvent.CARRIED, at, is_kept=load.cargo.is_kept)

    def follow_grasp(self, step: SkillStep, view: BodyView, execution: Execution | None) -> bool:
        """Remember a grasp, which may outlast its step. Return whether it is cut short now."""
        if execution is not None and execution.spec.kind in (PICK, CARRY) and execution.spec.stops:
            if execution.cargo is not None or step.outcome is Outcome.SUCCEEDED:
                self._grasp = None
            elif step.grip or (view.has_own_hands and not (step.path or view.is_holding)):
                target = step.grip_target or named_load(execution.spec.parameters)
                self._grasp = _Grasp(execution, target, view.pose)
        if (grasp := self._grasp) is None:
            return False
        if not view.is_holding and separation(view.pose, grasp.at) > 2 * LIES_AT_M:
            self._grasp = None
        elif execution is grasp.execution and step.outcome is not None:
            grasp.is_interrupted = True
            return True
        elif step.grip and execution is not grasp.execution:
            self._grasp = None
        return False

    def adopt_catch(self, view: BodyView) -> bool:
        """Record what an interrupted grasp has caught. Return whether it is the only load."""
        grasp = self._grasp
        if grasp is None or not (grasp.is_interrupted and view.is_holding):
            return False
        known = {name for name, one in self._loads.items() if one.lies_at is None}
        # A load that was given up stays in the hands until they have opened.
        given_up = {
            name
            for name, one in self._loads.items()
            if one.cargo.event == LoadEvent.LEFT and _belongs(one, grasp.execution)
        }
        name = next((one for one in view.held if one not in known | given_up), '')
        if (known or given_up) and not name:
            return False
        task, spec = grasp.execution.task_id, grasp.execution.spec
        metres, nearest = nearest_place(view.pose, loads_in_sight(view))
        name = name or grasp.target or (nearest if metres < LIES_AT_M else f'{UNNAMED} of {task}')
        cargo = Cargo(name, '', grasp.execution.attempt, spec.stops[0], step=spec.first_step)
        load = self._loads[name] = _Tracked(task, replace(cargo, is_assumed=name not in view.held))
        self._report_grasp(load, view)
        self._grasp = None
        return not known

    def release(self, target: str, view: BodyView, execution: Execution | None) -> None:
        """A skill opens the hands. It leaves behind what another task has picked."""
        for name, load in self._loads.items():
            if target in ('', name) and load.lies_at is None:
                load.is_released = load.is_opening = _belongs(load, execution)
                if not load.is_released:
                    self._leave(load, view, self.places)

    def give_up(self, view: BodyView, names_places: bool) -> None:
        """Record all loads as left where they are."""
        for name, load in self._loads.items():
            if not load.is_released:
                self._leave(load, view, self.places if names_places else {})
                self._given_up |= {name: load} if view.is_holding else {}

    def confirm_left(self, view: BodyView, stations: Collection[str]) -> None:
        """The hands have opened. Meanwhile, the body may have carried their load a little further,
        or a station may have been reported without it."""
        while self._given_up:
            name, load = self._given_up.popitem()
            left, at = load.cargo, self._position(name, view, HANDS_M)
            metres, place = nearest_place(at, self.places)
            if (place if metres < LIES_AT_M else '') != left.place:
                load.lies_at = at
                self._report(load, LoadEvent.LEFT, at, left_at=_where(at, {}))
            elif name in view.objects and left.place in stations:
                seen = Cargo(name, '', left.attempt, Stop(), step=left.step, number=left.number)
                self._report(_Tracked(load.task, seen), LoadEvent.SEEN, at, left.place)

    def finish(self, last: SkillStep, view: BodyView, execution: Execution) -> None:
        """Record what a step that has ended has delivered, or has looked for in vain."""
        spec = execution.spec
        if last.trouble is Trouble.NOT_FOUND and execution.cargo is None:
            with contextlib.suppress(ConfigurationError):  # A user's skill may take any text.
                self._note_missing(execution)
        for name, load in list(self._loads.items()):
            if not _belongs(load, execution):
                continue
            is_own = execution.cargo is not None and execution.cargo.name == name
            is_dropped = spec.kind == DROP and named_load(spec.parameters) in ('', name)
            is_gone = load.lies_at is not None or not (view.senses_holding or last.carries)
            if last.outcome is not Outcome.SUCCEEDED:
                if is_own and load.lies_at is not None:
                    self._leave(self._loads.pop(name), view, self.places)
            elif load.is_released or is_dropped or (is_own and is_gone):
                box = access_in(spec.parameters).container or name
                is_assumed = load.cargo.is_assumed or not view.objects.keys() >= {name, box}
                load.cargo = replace(load.cargo, is_assumed=is_assumed)
                place = spec.stops[-1].place if spec.stops else ''
                at = self._position(name, view)
                self._report(self._loads.pop(name), LoadEvent.DELIVERED, at, place)

    def _note_missing(self, execution: Execution) -> None:
        spec = execution.spec
        name, hint = named_load(spec.parameters), last_seen(spec)
        if name and spec.stops and hint and hint.is_under_way and hint.spots:
            cargo = Cargo(name, '', execution.attempt, spec.stops[0], step=spec.first_step)
            self._report(_Tracked(execution.task_id, cargo), LoadEvent.MISSING, hint.spots[0].pose)

    def _take_up(self, step: SkillStep, view: BodyView, execution: Execution) -> None:
        task, cargo = execution.task_id, execution.cargo
        for name, load in list(self._loads.items()):
            if _belongs(load, execution) or task.startswith(LET_GO):
                continue
            if load.lies_at is not None:
                self._leave(self._loads.pop(name), view, self.places)
            elif execution.spec.kind == DROP:
                load.task, load.cargo = task, replace(load.cargo, attempt=execution.attempt)
        name = cargo.name if cargo is not None and step.carries == UNNAMED else step.carries
        if cargo is not None and execution is not self._taken_by:
            self._taken_by, name = execution, cargo.name
            is_seen = name in view.objects or name in view.held
            self._loads[name] = _Tracked(task, replace(cargo, is_assumed=not is_seen))
        elif (
            name not in self._loads
            or self._loads[name].lies_at is None
            or not view.is_holding
            or (execution.spec.robots_needed == 1 and not is_in_hands(view, name))
        ):
            return
        load = self._loads[name]
        load.lies_at = load.taken_at = None
        load.is_released = load.is_opening = False
        self._handed_over = []
        self._report_grasp(load, view)

    def _report_grasp(self, load: _Tracked, view: BodyView) -> None:
        """The place is where the load lay, which its station counts by."""
        at, source = self._position(load.cargo.name, view), load.cargo.source.place
        lay_at = self._seen_before.get(load.cargo.name)
        metres, place = nearest_place(lay_at or at, self.places)
        if source in self.places and not load.cargo.event:
            off_m = separation(lay_at or at, self.places[source])
            # A skill that has not seen the load may report it only after it has walked on.
            is_unseen = lay_at is None and metres >= LIES_AT_M and not view.recognises_loads
            if is_unseen or (off_m < OWN_M and metres > OWN_M / 2):
                metres, place = 0.0, source
        self._report(load, LoadEvent.PICKED, at, place if metres < LIES_AT_M else None)

    def _note_gone(self, load: _Tracked, view: BodyView, execution: Execution | None) -> None:
        """A person or a skill of the user's may empty the hands of a robot that stands at a stop.
        A robot that holds several loads still owes each of them to a drop."""
        assert load.lies_at is not None
        spec = execution.spec if execution is not None else None
        if load.is_released or (spec is not None and spec.robots_needed > 1):
            return
        is_driven = spec is not None and spec.kind == DRIVE
        if load.is_opening and (is_driven or not _belongs(load, execution)):
            self._leave(load, view, self.places)
            return
        stop = spec.stops[-1] if spec is not None and spec.stops else None
        goal = view.pose if stop is None else self.places.get(stop.place, stop.pose)
        is_walking = math.hypot(view.velocity.vx, view.velocity.vy) > WALKING_M_S
        is_handled = execution is not None and (execution.cargo or execution.spec.kind == DROP)
        if is_walking or view.is_fallen or separation(view.pose, goal) > LIES_AT_M:
            self._report(load, LoadEvent.LOST, load.lies_at)
        elif not is_handled and (view.most_loads > 1 or not view.is_holding):
            load.taken_at = view.pose
            if view.most_loads == 1:
                self._hand_over(load)
            else:
                self._report_release(load, is_kept=True)

    def _leave(self, load: _Tracked, view: BodyView, places: Mapping[str, Pose2D]) -> None:
        name = load.cargo.name
        is_with_receiver = load.cargo.event == LoadEvent.RELEASED and name not in view.objects
        if load.cargo.event != LoadEvent.LEFT and not is_with_receiver:
            if load.lies_at is None or name in view.objects:
                load.lies_at = self._position(name, view)
            self._report(load, LoadEvent.LEFT, load.lies_at, left_at=_where(load.lies_at, places))

    def _report(
        self,
        load: _Tracked,
        event: str,
        at: Pose2D,
        place: str | None = '',
        left_at: str = '',
        is_kept: bool = False,
    ) -> None:
        """An empty `place` means the one at `at`, and None that the load lay at no place."""
        attempt, number = (load.task, load.cargo.attempt), load.cargo.number
        if event != LoadEvent.CARRIED:
            number = 1 + max(number, self._counted.get(attempt, 0))
            held = {(one.task, one.cargo.attempt) for one in self._loads.values()}
            self._counted = {k: x for k, x in self._counted.items() if k in held}
            self._counted[attempt] = number
        metres, nearest = nearest_place(at, self.places)
        is_there = place is not None and metres < LIES_AT_M and event != LoadEvent.MISSING
        place = place or (nearest if is_there else '')
        load.cargo = replace(
            load.cargo,
            event=event,
            number=number,
            at=at,
            place=place,
            left_at=left_at,
            is_kept=is_kept,
        )
        self.reports = (*self.reports, (load.task, load.cargo))[-MOST_REPORTS:]

    def _position(self, name: str, view: BodyView, hidden_m: float = 0.0) -> Pose2D:
        """A load that is hidden from a robot which recognises loads is `hidden_m` ahead of it."""
        here, ahead_m = view.pose, hidden_m if view.recognises_loads else HANDS_M
        x, y = here.x + ahead_m * math.cos(here.yaw), here.y + ahead_m * math.sin(here.yaw)
        seen = view.objects.get(name) or Pose2D(x, y, 0.0, here.level)
        # Perception may still have a load on the level where a ride began.
        level = here.level if view.is_holding else seen.level
        return Pose2D(round(seen.x, 2), round(seen.y, 2), 0.0, self._world.level_of(level))


def hands_of(view: BodyView) -> Pose2D:
    """Return where a body holds a load, and would set it down."""
    here = view.pose
    x, y = here.x + HANDS_M * math.cos(here.yaw), here.y + HANDS_M * math.sin(here.yaw)
    return Pose2D(x, y, 0.0, here.level)


def loads_in_sight(view: BodyView) -> dict[str, Pose2D]:
    """Return the objects that are neither doors nor robots."""
    return {name: at for name, at in view.objects.items() if not name.startswith((FALLEN, SHUT))}


def is_in_hands(view: BodyView, name: str) -> bool:
    """Return False if the senses contradict that the robot holds a load which it has taken up."""
    if view.held:
        return name in view.held
    if view.senses_holding and not view.is_holding:
        return False
    if not LIES_AT_M < separation(view.pose, view.objects.get(name, view.pose)) < math.inf:
        return True
    others = loads_in_sight(view).values()
    return view.senses_holding and all(separation(view.pose, at) > 2 * HANDS_M for at in others)


def _belongs(load: _Tracked, execution: Execution | None) -> bool:
    attempt = execution and (execution.task_id, execution.attempt)
    return attempt == (load.task, load.cargo.attempt)


def nearest_place(at: Pose2D, places: Mapping[str, Pose2D]) -> tuple[float, str]:
    return min(((separation(at, x), name) for name, x in places.items()), default=(math.inf, ''))


def _where(at: Pose2D, places: Mapping[str, Pose2D]) -> str:
    """Return a position as `muster submit` takes it, and the nearest place."""
    position = f'{at.x:.1f},{at.y:.1f}' + (f'{LEVEL_MARK}{at.level}' if at.level else '')
    metres, name = nearest_place(at, places)
    return f'{position} ({metres:.1f} m from {name})' if math.isfinite(metres) else position
