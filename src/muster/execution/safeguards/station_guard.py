# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Lets hands work only at the stations to which their robot is admitted (invariant I21).

A pick, a drop or a delivery is admitted to its stops, and to what the ledger adds as `Access`. If
it must work at another station, it reports that and ends without using a retry. The ledger then
claims that station for the next attempt. It also ends if it sees that its destination is full, or
lacks its container. Hands open for a container only where that one receives the load, and over no
other known container. A robot that recognises no loads goes by the table for both. A load that was
given up is carried clear of all others, unless it is put back at its source.

Any other skill of one robot grips at a station only if its step names that as its `station`.
"""

from __future__ import annotations

import cmath
import math
from collections.abc import Mapping

from muster.core.coordinator.base.config import DRIVE, WALK
from muster.core.coordinator.base.effects import RuleHands
from muster.core.ledger.cargo import NOT_PARCELS
from muster.core.ledger.hand_over.parts import MOST_REACH_M, REACH
from muster.core.loads import (
    CARRY,
    DROP,
    LIES_AT_M,
    NO_ACCESS,
    PICK,
    UNNAMED,
    LoadEvent,
    access_in,
    named_load,
)
from muster.core.parameters import read_parameters
from muster.core.types import Outcome, Pose2D, TaskId, separation
from muster.core.waits import Wait, WaitKind
from muster.execution.authority import Authority
from muster.execution.execution import Execution
from muster.execution.safeguards.load_tracker import (
    HANDS_M,
    OWN_M,
    LoadTracker,
    hands_of,
    loads_in_sight,
    nearest_place,
)
from muster.execution.safeguards.lying_loads import (
    CLEAR_M,
    MOVED_M,
    LyingLoads,
    on_level,
    receives,
)
from muster.execution.skills import BodyView, SkillStep, Trouble
from muster.execution.values import replace

MOVERS = (PICK, DROP, CARRY)
"""The kinds of work for which the ledger claims stations."""
LOOK_S = 5.0
"""[s] for which a robot looks for a container."""
BRAKING_S = 1.0
"""[s] of its present velocity that a body may still cover while its hands open."""


class StationGuard:
    """Serves one body. Call `before_skill` and then `after_skill` in each step."""

    def __init__(self, authority: Authority, tracker: LoadTracker) -> None:
        self._authority, self._tracker = authority, tracker
        self.lying = LyingLoads(tracker.is_own, lambda: authority.hands.containers)
        self._work: Execution | None = None
        """The newest step of a task, as opposed to an errand."""
        self._attempt: tuple[TaskId, int] = '', 0
        self._access = NO_ACCESS
        self._admitted: set[str] = set()
        self._sources: set[str] = set()
        """Where the attempt has picked. It may put a load back until that has left the station."""
        self._origin: str | None = None
        """The place of the newest grasp."""
        self._target = ''
        self._contents: dict[str, tuple[Pose2D, Pose2D]] = {}
        """What may travel with the robot, with where it and the hands were when first seen so."""
        self._approached: dict[str, Pose2D] = {}
        """What was seen beyond the hands, and has not moved since."""
        self._seen_empty: set[str] = set()
        self._caught: tuple[str, str] | None = None
        """The load that the hands close on and its station, until the skill reports a load."""
        self._has_held = False
        self._left_behind = ''
        """The station of the newest grasp, until the robot has carried its load clear of it."""
        self._was_away = False
        self._hindered_since = math.inf
        self._success: SkillStep | None = None
        """The last step of a skill that has ended, until the robot sees the container."""

    @property
    def _rules(self) -> RuleHands:
        return self._authority.hands

    def container_of(self, work: Execution) -> str:
        """Return `BodyView.container`."""
        return self._access.container if work is self._work else ''

    def keep_clear(self, work: Execution, view: BodyView) -> tuple[Pose2D, ...]:
        """Return `BodyView.keep_clear`."""
        if not self._is_plain_drop(work, view) or self.lying.holds_container(view):
            return ()
        goal = on_level(self._goals()[0], view.pose) if work.spec.stops else view.pose
        if separation(view.pose, goal) > 2 * LIES_AT_M:
            return ()
        # A station's capacity says that it has room for its loads side by side.
        has_room = not work.spec.stops or self._station_at(goal)
        loads = self.lying.containers_for(view) if has_room else self.lying.in_sight(view)
        return tuple(loads.values())

    def _is_plain_drop(self, work: Execution, view: BodyView) -> bool:
        """Return whether a step is to set the robot's load down, and into nothing."""
        is_drop = work is self._work and work.spec.kind in (DROP, CARRY) and view.is_holding
        return is_drop and not self._access.container and REACH not in work.spec.parameters

    def begin(self, work: Execution, is_errand: bool) -> None:
        """Take a new step or attempt. An errand inherits what the attempt before it may do."""
        if is_errand:
            return
        spec, attempt = work.spec, (work.task_id, work.attempt)
        if attempt != self._attempt:
            self._attempt, self._sources = attempt, set()
            self._contents, self._was_away, self._left_behind = {}, False, ''
            self._approached = {}
        self._work, self._access, self._success = work, access_in(spec.parameters), None
        self._target, self._hindered_since, self._seen_empty = '', math.inf, set()
        self._caught = None
        if spec.kind in MOVERS:
            places, known = self._tracker.places, self._access.containers.items()
            self.lying.containers = {
                name: None if at is None else places.get(at.place) if at.place else at.pose
                for name, at in known
            }
        stops = [stop.place for stop in spec.stops if spec.kind in MOVERS]
        self._admitted = {*stops, *self._access.admitted}
        if spec.kind in (PICK, CARRY):
            self._target = named_load(spec.parameters)
            self._sources = {*stops[:1], *self._access.admitted}
            self._origin = None

    def barred_at(self, at: Pose2D) -> str:
        """Return the station at a point if the hands may not work there, or else nothing."""
        name, places = self._station_at(at), self._tracker.places
        if not name or name in self._open_to_hands():
            return ''
        # The load of a place may lie nearer to a station beside it.
        is_off = separation(at, places[name]) > OWN_M / 2
        own = (places[one] for one in self._admitted if one in places)
        return '' if is_off and any(separation(at, one) < OWN_M for one in own) else name

    def closed_for_release(self, view: BodyView) -> bool:
        """Return whether a load that was given up must not be set down here."""
        if view.is_fallen:
            return False
        if any(_may_reach_over(view.pose, one) for one in self.meetings()):
            return True  # The vehicle would drive off with a load that nobody knows to be on it.
        hands = hands_of(view)
        at = _after_braking(hands, view)
        name, loads = self._station_at(at), self.lying.in_sight(view)
        if self._station_at(hands) not in ('', name):  # Its report could not say where it lies.
            return True
        metres = min(nearest_place(one, loads)[0] for one in (hands, at))
        if not name:
            return metres < LIES_AT_M
        if metres < CLEAR_M and name not in self._sources:  # Any load may be an empty container.
            return True
        # A part that is meant for a container has no claim on the station's room.
        is_for_container = bool(self._access.container) and name in self._admitted
        # All loads leave the hands at once, but the claim on the station is for one.
        if is_for_container or len(view.held) > 1 or self._container_below(view):
            return True
        return bool(self._obstacles_at(name, view) or self.barred_at(at))

    def _container_below(self, view: BodyView) -> str:
        """Return the known container that would catch the robot's load, or nothing."""
        metres, name = nearest_place(hands_of(view), self.lying.containers_for(view))
        return name if metres < CLEAR_M else ''

    def _station_at(self, at: Pose2D) -> str:
        """Return the station in which a load at a point counts. A site has far more places."""
        if all(separation(at, one) >= LIES_AT_M for one in self.stations()):
            return ''
        name = nearest_place(at, self._tracker.places)[1]
        return name if name in self._rules.stations else ''

    def stations(self) -> list[Pose2D]:
        """Return where the stations are."""
        places = self._tracker.places
        return [places[name] for name in self._rules.stations if name in places]

    def meetings(self) -> list[Pose2D]:
        """Return where a vehicle may wait that the robot must not load yet."""
        place = self._tracker.places.get(self._rules.meeting)
        return [] if place is None else [place]

    def reaches(self) -> list[tuple[Pose2D, float]]:
        """Return the place of each station, and how far [m] its machine reaches."""
        places = self._tracker.places
        return [(places[k], metres) for k, metres in self._rules.reaches.items() if k in places]

    def _open_to_hands(self) -> set[str]:
        last = self._tracker.place_of_load(self._attempt)
        return {*self._admitted, *self._rules.named, *self._sources.intersection([last])}

    # Before the skill is stepped

    def before_skill(self, work: Execution, view: BodyView) -> SkillStep | None:
        """Return the step that takes the place of the skill's, if its hands must not go on."""
        if work is not self._work:
            return None
        if self._success is not None:
            return self._confirm(self._success, work, view)
        self._follow_load(work)
        if self._left_behind:
            self._note_remains(work, view)
        if work.spec.kind not in MOVERS or work.running:
            return None
        if view.is_holding:
            self._note_contents(view)
        elif self._target:
            self._note_emptiness(view)
        target = self._target
        is_held = target in view.held or self._tracker.is_in_hands(target)
        at = None if is_held or (view.is_holding and not view.held) else view.objects.get(target)
        if at is not None and (station := self.barred_at(at)):
            if not _is_beside_teammate(at, view):
                self._tracker.report_finding(work, LoadEvent.SEEN, target, station)
            return self._bar(work, LoadEvent.BARRED_TAKE, station)
        if work.spec.kind == PICK or not (view.is_holding and work.spec.stops):
            return None
        return self._check_destination(work, view)

    def _note_contents(self, view: BodyView) -> None:
        """What is seen at the hands short of the destination travels with the robot, unless it has
        stayed where it was while the hands moved, or the hands have come to it."""
        hands, goals = hands_of(view), self._goals()
        near = {name: at for name, at in view.objects.items() if separation(at, hands) < OWN_M}
        self._contents = {
            name: (at, hands_at)
            for name, (at, hands_at) in self._contents.items()
            if name in near
            and not 2 * separation(at, near[name]) < MOVED_M < separation(hands_at, hands)
        }
        self._approached = {name: at for name, at in view.objects.items() if name not in near} | {
            name: at
            for name, at in self._approached.items()
            if name in near and separation(at, near[name]) < MOVED_M
        }
        self._was_away |= all(separation(hands, goal) > OWN_M for goal in goals)
        for name, at in near.items():
            if name in self._approached:
                continue
            if all(separation(at, goal) > OWN_M for goal in goals) and name not in view.held:
                self._contents.setdefault(name, (at, hands))

    def _note_remains(self, work: Execution, view: BodyView) -> None:
        """Look back at a source. Only now can its loads be told from the contents of this one."""
        station, places, hands = self._left_behind, self._tracker.places, hands_of(view)
        if station not in places or separation(hands, places[station]) < 2 * OWN_M:
            return
        self._left_behind = ''
        # Perception that does not follow a held load does not follow its contents either.
        own = (at for name, at in view.objects.items() if self._tracker.is_in_hands(name))
        if view.is_holding and not any(_lies_in(at, station, places) for at in own):
            for name in sorted(self._lying_in(station, view))[:1]:
                self._tracker.report_finding(work, LoadEvent.REMAINS, name, station)

    def _goals(self) -> list[Pose2D]:
        work = self._work
        stops = work.spec.stops[-1:] if work is not None and work.spec.kind != PICK else ()
        return [self._tracker.places.get(stop.place, stop.pose) for stop in stops]

    def _check_destination(self, work: Execution, view: BodyView) -> SkillStep | None:
        (goal,), place = self._goals(), work.spec.stops[-1].place
        goal = on_level(goal, view.pose)
        is_opening = work.last.grip is False or REACH in work.spec.parameters
        box = self._access.container
        if box and not (is_opening or view.recognises_loads):
            return self._check_by_table(work, box, goal, view)
        if is_opening or separation(view.pose, goal) > LIES_AT_M or not view.recognises_loads:
            return None
        if box and self._lacks_container(box, goal, view):
            return self._without_container(work, box, place, view.now_s)
        if not box and (loads := self._obstacles_at(place, view)):
            return self._without_room(work, loads, place, view.now_s)
        self._hindered_since = math.inf
        return None

    def _check_by_table(
        self, work: Execution, box: str, goal: Pose2D, view: BodyView
    ) -> SkillStep | None:
        """A robot that recognises no loads fills a container only if no other can be there."""
        if box not in self.lying.containers:  # A member has an older release.
            return None
        at, place = self.lying.in_sight(view).get(box), work.spec.stops[-1].place or 'the stop'
        if at is None or separation(at, goal) > LIES_AT_M:
            why = f'it is not listed at {place}; bring it there, and run `muster load found`'
        elif (other := nearest_place(at, self.lying.rivals(box, view)))[0] < CLEAR_M:
            why = (
                f'{other[1]} is at {place} too; move that away, and run `muster load found` or '
                '`muster load removed`'
            )
        else:
            return None
        return _ended(work, Outcome.TASK_FAILED, f'the robot cannot see {box}, and {why}')

    def _lacks_container(self, box: str, goal: Pose2D, view: BodyView) -> bool:
        at = view.objects.get(box)
        return at is None or separation(at, goal) > LIES_AT_M

    def _obstacles_at(self, station: str, view: BodyView) -> list[str]:
        """Return the loads that the robot sees in a station, if they fill it."""
        places, tracker = self._tracker.places, self._tracker
        capacity = self._rules.stations.get(station)
        if capacity is None or station not in places:
            return []
        lying = [one for one in self._lying_in(station, view) if one not in self._contents]
        # Its own load may be among them, if it has no name and was never seen elsewhere.
        is_own_seen = not (view.held or tracker.holds_named_load or self._was_away)
        return sorted(lying) if len(lying) - is_own_seen >= capacity else []

    def _lying_in(self, station: str, view: BodyView) -> list[str]:
        """Return the loads that the robot sees in a station, and that nobody may be holding."""
        unseen = {*view.held, *self._access.packed}
        return [
            name
            for name, at in loads_in_sight(view).items()
            if name not in unseen
            and not self._tracker.is_in_hands(name)
            and _lies_in(at, station, self._tracker.places)
            and not _is_beside_teammate(at, view)
        ]

    def _without_container(self, work: Execution, box: str, place: str, now: float) -> SkillStep:
        self._hindered_since = min(self._hindered_since, now)
        if now - self._hindered_since < LOOK_S:
            return SkillStep(progress=work.last.progress, activity=f'looking for {box}')
        self._tracker.report_finding(work, LoadEvent.ABSENT, box, place)
        detail = f'the container {box} does not lie at {place or "the stop"}; bring it there'
        return _ended(work, Outcome.TASK_FAILED, detail)

    def _without_room(
        self, work: Execution, loads: list[str], place: str, now: float
    ) -> SkillStep:
        """A conveyor or a person may be about to take a load away, so the robot waits at first."""
        self._hindered_since = min(self._hindered_since, now)
        if now - self._hindered_since < LOOK_S:
            return SkillStep(progress=work.last.progress, activity=f'waiting for room at {place}')
        for name in loads:
            self._tracker.report_finding(work, LoadEvent.SEEN, name, place)
        detail = f'{place} is full: it holds {", ".join(loads)}'
        # If the station has denied that since, further attempts could go on for ever.
        return _ended(
            work, Outcome.TASK_FAILED if self._access.was_full else Outcome.STOPPED, detail
        )

    def _bar(self, work: Execution, event: str, station: str) -> SkillStep:
        self._tracker.report_finding(work, event, UNNAMED, station)
        return _ended(work, Outcome.STOPPED, f'it must first be admitted to {station}')

    # After the skill was stepped

    def after_skill(self, step: SkillStep, work: Execution, view: BodyView) -> SkillStep:
        """Return the step without a grip that is not admitted."""
        if work is not self._work:
            return step
        if step.outcome is None and step.grip is not None and self._rules.stations:
            step = self._allow_grip(step, work, view)
        if step.outcome is None and step.grip is False and self._access.container:
            step = self._allow_filling(step, work, view)
        if step.outcome is None and step.grip is False and self._is_plain_drop(work, view):
            step = self._allow_release(step, work, view)
        if self._rules.stations and work.spec.kind in (PICK, CARRY):
            self._follow_grasp(step, work, view)
        if step.grip_target and not view.is_holding:
            self._target = step.grip_target
        if step.trouble is Trouble.NOT_FOUND and work.cargo is None:
            if name := self._doubtful_load(work, view):
                return _ended(work, Outcome.STOPPED, f"{name} may be in a teammate's hands")
            self._note_absence(work, view)
        return self._confirm(step, work, view) if step.outcome is Outcome.SUCCEEDED else step

    def _allow_filling(self, step: SkillStep, work: Execution, view: BodyView) -> SkillStep:
        """Keep the hands closed at the destination unless the container would receive the load."""
        box, hands, loads = self._access.container, hands_of(view), self.lying.in_sight(view)
        goals = (on_level(one, view.pose) for one in self._goals())
        is_there = any(separation(hands, goal) < 2 * LIES_AT_M for goal in goals)
        is_opening = work.last.grip is False or not view.is_holding
        can_tell = view.recognises_loads or box in loads
        if is_opening or not (is_there and can_tell and work.spec.kind in MOVERS):
            return step
        if box not in loads:
            return self._without_container(work, box, work.spec.stops[-1].place, view.now_s)
        rivals = self.lying.rivals(box, view)
        if receives(loads[box], rivals.values(), hands):
            return step
        metres, other = nearest_place(hands, rivals)
        why = f'{other} is in the way' if metres < LIES_AT_M else 'the hands do not reach it'
        detail = f'nothing can be put into {box}, because {why}; move {box} onto the stop'
        return _ended(work, Outcome.TASK_FAILED, detail)

    def _allow_release(self, step: SkillStep, work: Execution, view: BodyView) -> SkillStep:
        """Keep the hands closed over a container that the step does not name."""
        is_delivery = work.spec.kind == DROP or step.carries
        if work.last.grip is False or not (is_delivery and (box := self._container_below(view))):
            return step
        detail = f'the load would fall into {box}; name that with `into`, or move it off the stop'
        return _ended(work, Outcome.TASK_FAILED, detail)

    def _follow_grasp(self, step: SkillStep, work: Execution, view: BodyView) -> None:
        """Report a load that has left its station during a grasp, and that the skill has not
        reported. A further grasp or the end of the step shows that the skill has given up."""
        if work.cargo is not None:
            return
        if self._caught is not None:
            name, station = self._caught
            is_held = name in view.held or (view.is_holding and not view.held)
            self._has_held |= is_held
            if is_held or not (step.grip or step.outcome is not None):
                return
            at = view.objects.get(name)
            is_gone = self._has_held if at is None else self._station_at(at) != station
            if is_gone and (self._has_held or not (at and _is_beside_teammate(at, view))):
                # The sighting names one of the loads that the station counts.
                self._tracker.report_finding(work, LoadEvent.SEEN, name, station)
                self._tracker.report_finding(work, LoadEvent.ABSENT, name, station)
        at = view.objects.get(step.grip_target) if step.grip else None
        station = self._station_at(at) if at is not None else ''
        self._caught, self._has_held = (step.grip_target, station) if station else None, False

    def _confirm(self, success: SkillStep, work: Execution, view: BodyView) -> SkillStep:
        """Hold a success back while the container is not seen. Somebody may have moved it while
        the hands opened."""
        box, goals = self._access.container, self._goals()
        is_packed = box and goals and view.recognises_loads and work.spec.kind in MOVERS
        if is_packed and self._lacks_container(box, on_level(goals[0], view.pose), view):
            self._success = success
            return self._without_container(work, box, work.spec.stops[-1].place, view.now_s)
        self._admitted = set()  # The ledger ends the admission with the step.
        return success

    def _follow_load(self, work: Execution) -> None:
        """The ledger ends the admission to a source when the load is reported elsewhere."""
        last = self._tracker.place_of_load(self._attempt)
        if self._origin is None and (
            work.cargo is not None or work.spec.kind not in (PICK, CARRY)
        ):
            self._origin = last
            # What a robot sees beside the only load of a station is more likely a fixture.
            self._left_behind = last if last and self._rules.stations.get(last, 0) > 1 else ''
        if self._sources and None not in (last, self._origin) and last != self._origin:
            if work.spec.kind == CARRY:
                self._admitted -= self._sources - {
                    work.spec.stops[-1].place,
                    *self._access.admitted,
                }
            self._sources = set()

    def _allow_grip(self, step: SkillStep, work: Execution, view: BodyView) -> SkillStep:
        if not (step.grip or view.is_holding):  # Empty hands that open move nothing.
            return step
        at = view.objects.get(step.grip_target) if step.grip else None
        station = self.barred_at(at or hands_of(view))
        if not station or (step.grip and view.is_holding and not step.grip_target):
            return step
        kind = work.spec.kind
        if kind in MOVERS:
            is_delivery = not step.grip and (kind == DROP or bool(step.carries))
            event = LoadEvent.BARRED_PUT if is_delivery else LoadEvent.BARRED_TAKE
            return replace(self._bar(work, event, station), grip=None)
        if kind in (WALK, DRIVE) or step.path:
            return replace(step, grip=None)
        if work.spec.robots_needed == 1:
            detail = f'{kind} grips at {station}: make it a step with `station: {station}`'
            return _ended(work, Outcome.TASK_FAILED, detail, Trouble.NOT_POSSIBLE)
        if station in self._rules.busy:
            wait = Wait(WaitKind.STATION, station, 'running a command')
            return replace(step, grip=None).waiting(wait)
        return step

    def _doubtful_load(self, work: Execution, view: BodyView) -> str:
        """Return a load that a pick of any load has left alone, because a teammate stands over it.
        Its station is then not known to be empty."""
        spec, places = work.spec, self._tracker.places
        source = spec.stops[0].place if spec.stops and spec.kind in (PICK, CARRY) else ''
        if named_load(spec.parameters) or source not in self._rules.stations.keys() & places:
            return ''
        of_others = (read_parameters(spec.parameters) or {}).get(NOT_PARCELS)
        taken = [*view.loads, *(of_others if isinstance(of_others, list) else ())]
        there = (x for x in loads_in_sight(view).items() if _lies_in(x[1], source, places))
        free = (name for name, at in there if name not in taken and _is_beside_teammate(at, view))
        return min(free, default='')

    def _note_absence(self, work: Execution, view: BodyView) -> None:
        name = named_load(work.spec.parameters)
        looked = {work.spec.stops[0].place, self._access.source} if work.spec.stops else set()
        for station in sorted(looked & self._rules.stations.keys()):
            if name and view.recognises_loads and work.spec.kind in (PICK, CARRY):
                self._tracker.report_finding(work, LoadEvent.ABSENT, name, station)
                if station in self._seen_empty:
                    self._tracker.report_finding(work, LoadEvent.ABSENT, UNNAMED, station)

    def _note_emptiness(self, view: BodyView) -> None:
        """A robot can tell that a station is empty only while it stands before it."""
        places = self._tracker.places
        for name in self._sources & self._rules.stations.keys() & places.keys():
            if separation(view.pose, places[name]) < LIES_AT_M:
                near = (separation(at, places[name]) for at in loads_in_sight(view).values())
                is_empty = min(near, default=math.inf) >= LIES_AT_M
                (self._seen_empty.add if is_empty else self._seen_empty.discard)(name)

    def follow_lease(self, work: Execution | None, now: float) -> None:
        """Once an attempt is over, its admission lasts only as long as the robot's lease."""
        is_over = work is not self._work or work is None or work.last.outcome is not None
        needs_lease = self._work is not None and self._work.spec.exclusive
        if is_over and needs_lease and not self._authority.has_lease(now):
            self._admitted, self._sources = set(), set()


def _after_braking(hands: Pose2D, view: BodyView) -> Pose2D:
    """Return where the hands may be once a body that still moves has come to rest."""
    slide = BRAKING_S * complex(view.velocity.vx, view.velocity.vy) * cmath.rect(1, view.pose.yaw)
    return Pose2D(hands.x + slide.real, hands.y + slide.imag, 0.0, hands.level)


def _is_beside_teammate(at: Pose2D, view: BodyView) -> bool:
    """A load there may be in somebody's hands."""
    return any(separation(at, other) <= OWN_M for other in view.neighbours)


def _lies_in(at: Pose2D, station: str, places: Mapping[str, Pose2D]) -> bool:
    return separation(at, places[station]) < OWN_M and nearest_place(at, places)[1] == station


def _ended(
    work: Execution, outcome: Outcome, detail: str, trouble: Trouble = Trouble.NONE
) -> SkillStep:
    if outcome is Outcome.TASK_FAILED and not trouble:
        trouble = Trouble.OTHER
    return SkillStep(progress=work.last.progress, outcome=outcome, detail=detail, trouble=trouble)


def _may_reach_over(robot: Pose2D, vehicle: Pose2D) -> bool:
    """Return whether a robot that opens its hands now could set its load on a vehicle."""
    off = math.atan2(vehicle.y - robot.y, vehicle.x - robot.x) - robot.yaw
    is_facing = abs(math.remainder(off, math.tau)) < math.pi / 4
    return is_facing and separation(robot, vehicle) < MOST_REACH_M + HANDS_M
