# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps a body from people, whatever commands it, and waits for them without calling it a fault.

This is no certified safety function: it knows only of the people whom the robot senses.
"""

from __future__ import annotations

import cmath
import dataclasses
import math
from collections.abc import Sequence
from functools import partial

from muster.core.floor.config import FloorConfig
from muster.core.floor.geometry import to_line
from muster.core.floor.messages import Strip
from muster.core.floor.people import PeopleConfig
from muster.core.floor.people_speed import corners_matter_m, seconds_lost
from muster.core.floor.sight import reach_m
from muster.core.traffic.spots import Spots
from muster.core.types import Outcome, Pose2D, separation
from muster.core.waits import Wait, WaitKind
from muster.execution.people.giving_way import GivingWay
from muster.execution.people.memory import KEEP_S, PATH_M
from muster.execution.people.precedence import IN_WAY_M, ROOM_M, Situation
from muster.execution.people.speed import (
    Walk,
    contact_speed,
    crossing_speed,
    lost_track,
    possible_places,
    speed_near_people,
    speed_within_sight,
    unsure_by_age,
)
from muster.execution.people.standing import StandingPeople
from muster.execution.people.tracks import PeopleTracks, Track
from muster.execution.safeguards.obstacle_stop import LEAST_SPEED
from muster.execution.safeguards.rule_keeper import RuleKeeper
from muster.execution.seen_floor import shown_by
from muster.execution.skills import STANDING, BodyView, SensedPeople, SkillStep, Trouble, Twist2D
from muster.execution.speed_limit import no_faster_than
from muster.execution.values import replace
from muster.runtime.files.corners import blind_corners
from muster.runtime.files.floor import floor_of
from muster.runtime.files.world_file import World

PERSON, NO_SOURCE = Wait(WaitKind.PERSON), Wait(WaitKind.INPUT, 'people')
HINDERED = (Trouble.WAY_BLOCKED, Trouble.OCCUPIED, Trouble.OFF_PLACE)
NEAR_M = 1.7
"""[m] within which a person can be what hinders a body."""
YIELDS_S = 1.5
"""[s] of standing for the separation after which a body gives back the floor ahead."""
LEAST_VIEW_DEG = 30.0
"""That is assumed of a camera for turning towards somebody."""


class PeopleKeeper:
    """Serves one body. Call `see`, `plan` and `limit` in each step, in that order."""

    def __init__(self, config: PeopleConfig, body: FloorConfig, rules: RuleKeeper) -> None:
        self.wait_at: Pose2D | None = None
        """Where the body waits while a person has its next stop, or a narrow place before it."""
        self.taken_stop: Pose2D | None = None
        """That stop, if the person stands on it."""
        self.to_pass: Strip | None = None
        """For routes: those who stand, if the body keeps a distance. See `FloorRequest.people`."""
        self.is_slowed = False
        """A person has lowered its last command."""
        self.stood_s = 0.0
        """For how long a person has stopped it."""
        self.stated = config
        """What the team file says."""
        self.sees_part = config.view_deg < 360.0
        self._config, self._has_camera = config, False
        self._remembered: list[Track] = []
        self._in_the_open: list[Track] = []
        """Those of them whom a look would show. The rules for unseen floor cover the others."""
        self._avoided: list[complex] = []
        """The remembered people whom routes avoid. The body walks up to others, to look."""
        self._body, self._rules = body, rules
        self._people = PeopleTracks(config.speed)
        self._walkers, self._scan_age_s = PeopleTracks(config.speed), 0.0
        """Those in the newest scan, which shows a step sooner than a picture does."""
        self._standing = StandingPeople()
        self._stop: Pose2D | None = None
        self._giving_way = GivingWay(self._people, body, rules, config)
        self._stopped: tuple[Walk, float] | None = None
        """The walk that a person has stopped, and since when."""
        self._now, self._people_go_first = 0.0, False

    @property
    def standing(self) -> list[complex]:
        """Where people stand, for routes to avoid."""
        return self._people.standing + self._avoided

    @property
    def slowed_m(self) -> float:
        """Within which a person may be what has lowered the last command; 0 if nobody has."""
        return (NEAR_M + 2 * self._config.separation_m + self._config.field_m) * self.is_slowed

    @property
    def holds_skill(self) -> bool:
        """The skill is not to expect that its commands are obeyed."""
        return self.is_slowed and bool(self._config.separation_m)

    def see(self, view: BodyView, now: float, people_go_first: bool) -> None:
        """Take the newest detections, and the separation that applies where the body is."""
        self._people.update(self._in_view(view, now), now)
        self._now, self._people_go_first, team = now, people_go_first, self.stated
        stops_m = self._body.stopping_m(view.top_speed)
        metres = max(team.separation_m, self._rules.separation_m(view.pose, stops_m))
        degrees, self._has_camera = team.view_deg, view.seen_floor is not None
        walkers = (view.ranges and view.ranges.walkers) or SensedPeople()
        if (seen := view.seen_floor) is not None:
            degrees = min(degrees, max(math.degrees(seen.width_rad), LEAST_VIEW_DEG))
        self._walkers.update(walkers, now)
        self._scan_age_s = walkers.age_s
        if (metres, degrees) != (self._config.separation_m, self._config.view_deg):
            self._config = dataclasses.replace(team, separation_m=metres, view_deg=degrees)
            self._giving_way.config = self._config

    def note_standing(self, view: BodyView, world: World) -> None:
        """Renew `to_pass`. Call it after `see`."""
        config, here, before = self._config, view.pose, self._standing.places
        sensed = self._people.standing if config.distance_m else []
        if not (sensed or before):
            return
        walk = Walk(complex(here.x, here.y), here.yaw, 1, 0.0)

        def is_visible(at: complex) -> bool:
            is_near = abs(at - walk.at) < config.sight_m - IN_WAY_M
            there, floor = Pose2D(at.real, at.imag), floor_of(world, here.level)
            return is_near and walk.sees(at - walk.at, config) and floor.is_clear(here, there, 0.1)

        self._standing.update(sensed, (self._stop, here.level), is_visible)
        if (places := self._standing.places) is not before:
            self.to_pass = Strip.of(here.level, places, config.separation_m) if places else None
            self._stopped = None  # There may be a way round them.

    def delay_s(self, line: Sequence[complex], speed: float) -> float:
        """Return by how much those people delay a walk."""
        return seconds_lost(line, self._standing.places, speed, self._body, self._config)

    def _in_view(self, view: BodyView, now: float) -> SensedPeople | None:
        """Set the remembered people apart. The body gives way to none of them."""
        if not (view.remembered or self._remembered):
            return view.people
        places = [one.at for one in view.remembered]
        self._remembered = [lost_track(one, now, self.stated.speed) for one in view.remembered]
        pairs = zip(self._remembered, view.remembered, strict=True)
        self._in_the_open = [track for track, one in pairs if not one.is_hidden]
        self._avoided = [one.at for one in view.remembered if one.unseen_s < KEEP_S]
        if view.people is None:
            return None
        seen = tuple(at for at in view.people.poses if complex(at.x, at.y) not in places)
        return SensedPeople(seen, view.people.age_s)

    def is_cause(self, view: BodyView, path: Sequence[Pose2D] = ()) -> bool:
        """Whether a person, and not a thing, is what hinders the body. Give the path of a skill
        that holds back by itself, because it may do so for somebody who is still far ahead."""
        if self.is_slowed or self.wait_at is not None:
            return True
        people = view.people.poses if view.people else ()
        metres = min((separation(view.pose, at) for at in people), default=math.inf)
        way = [complex(at.x, at.y) for at in (view.pose, *path)] if path else []
        is_on_way = bool(way) and any(to_line(complex(x.x, x.y), way) < PATH_M for x in people)
        is_near = metres < NEAR_M or is_on_way
        return is_near and all(separation(view.pose, x) >= metres for x in view.neighbours)

    def plan(
        self, step: SkillStep, view: BodyView, spots: Spots | None, stay_s: float = 0.0
    ) -> SkillStep:
        """Change a skill's step so that a person closes no lane, uses no retry, and keeps no floor
        from the team. `stay_s` is for how long the skill works at its stop."""
        if step.obstacle is not None and self._is_by_person(step.obstacle):
            step = replace(step, obstacle=None)
        if (
            step.outcome is Outcome.TASK_FAILED
            and step.trouble in HINDERED
            and self.is_cause(view)
        ):
            detail = f'a person is in the way: {step.detail}'
            return replace(step, outcome=Outcome.STOPPED, detail=detail, trouble=Trouble.NONE)
        spot = None
        if spots is not None:
            # A waiting robot already leaves room for a field of the usual size.
            metres = max(self._config.separation_m, self._config.field_m - ROOM_M)
            is_stopped = self._yields(view)
            situation = Situation(spots, metres, stay_s, self._people_go_first, is_stopped)
            spot = self._giving_way.spot(step, view, situation, self._now)
        if spot != self.wait_at:  # The body now heads elsewhere, which may be allowed.
            self.wait_at, self._stopped = spot, None
        self._note_stop(step)
        if self.wait_at is not None:
            step = replace(step, path=(self.wait_at,), stops=(self.wait_at,)).waiting(PERSON)
            if step.command == STANDING:
                step = replace(step, command=Twist2D(wz=self._giving_way.turn(view.pose)))
        if self._yields(view) and step.path:
            return replace(step, command=STANDING, path=(), stops=()).waiting(PERSON)
        return step

    def _note_stop(self, step: SkillStep) -> None:
        stop = next(iter(step.stops or step.path[-1:]), None)
        if stop != self._stop:  # The new one may lie away from the person.
            self._stop, self._stopped = stop, None
        if stop is None or self.wait_at is None:
            self.taken_stop = None
        elif any(abs(at - complex(stop.x, stop.y)) < IN_WAY_M for at in self._people.standing):
            self.taken_stop = stop  # It stays so while the body waits out of their sight.

    def limit(self, step: SkillStep, view: BodyView, world: World) -> SkillStep:
        """Slow the final command. Turning on the spot is always allowed."""
        here, velocity = view.pose, complex(step.command.vx, step.command.vy)
        if not velocity:
            # A walk may pause for a step, as to aim anew. That does not end the wait.
            self.is_slowed = self._yields(view)
            is_kept = self.is_slowed or (bool(step.path) and self._is_still_stopped(view))
            self._note(self._stopped[0] if self._stopped and is_kept else None)
            return step
        if view.people is None:
            self.is_slowed = False
            self._note(None)
            return (
                no_faster_than(step, 0.0).waiting(NO_SOURCE) if self._config.distance_m else step
            )
        heading = velocity / abs(velocity) * cmath.rect(1.0, here.yaw)
        present = math.hypot(view.velocity.vx, view.velocity.vy)
        walk = Walk(complex(here.x, here.y), here.yaw, heading, abs(velocity), present)
        speed = self._speed(walk, view.people.age_s)
        self.is_slowed = speed < walk.speed
        if speed < min(LEAST_SPEED, walk.speed):
            self._note(walk)
            return no_faster_than(step, 0.0).waiting(PERSON)
        self._note(None)
        if (config := self._config).distance_m:
            within_m = corners_matter_m(walk.speed, self._body, config)
            corners = blind_corners(floor_of(world, here.level), walk.at, within_m)
            if view.seen_floor is not None:
                # A scan prevents contact, but cannot tell from whom a separation is to be kept.
                scanned = None if config.separation_m else view.seen_floor.scanned
                is_shown = partial(shown_by, view.seen_floor.newest, scanned=scanned)
                sight_m = reach_m(is_shown, walk.at, heading, config.sight_m)
                config = dataclasses.replace(config, sight_m=sight_m)
            seen = speed_within_sight(walk, corners, view.people.age_s, self._body, config)
            speed = min(speed, seen)
        return no_faster_than(step, speed)

    def _speed(self, walk: Walk, age_s: float) -> float:
        tracks, config = self._people.tracks, self._config
        seen = unsure_by_age(tracks, age_s) if self._has_camera else tracks
        speed = contact_speed(walk, seen + self._remembered, age_s, self._body)
        if walkers := self._walkers.tracks:
            speed = min(
                speed,
                contact_speed(walk, walkers, self._scan_age_s, self._body),
                crossing_speed(walk, walkers, config.speed, self._body),
            )
        if not config.distance_m:
            return speed
        if unseen := [x for one in self._in_the_open for x in possible_places(one, walk)]:
            # Only backing away brings somebody who is too near for a camera into its view again.
            all_round = dataclasses.replace(config, view_deg=360.0)
            speed = min(speed, speed_near_people(walk, unseen, age_s, self._body, all_round))
        return min(speed, speed_near_people(walk, tracks, age_s, self._body, config))

    def _note(self, stopped: Walk | None) -> None:
        since = self._stopped[1] if self._stopped else self._now
        self._stopped = (stopped, since) if stopped else None
        self.stood_s = self._now - since if stopped else 0.0

    def _yields(self, view: BodyView) -> bool:
        """Within the separation no other direction is worth trying, so the body needs no floor
        until the person has left."""
        return self.stood_s > YIELDS_S and self._is_still_stopped(view)

    def _is_still_stopped(self, view: BodyView) -> bool:
        if not (self._stopped and self._config.separation_m):
            return False
        walk = self._stopped[0]
        if self.wait_at and (offset := complex(self.wait_at.x, self.wait_at.y) - walk.at):
            walk = dataclasses.replace(walk, heading=offset / abs(offset), yaw=cmath.phase(offset))
        is_same = abs(walk.at - complex(view.pose.x, view.pose.y)) < IN_WAY_M
        return (
            is_same
            and view.people is not None
            and self._speed(walk, view.people.age_s) < min(LEAST_SPEED, walk.speed)
        )

    def _is_by_person(self, at: Pose2D) -> bool:
        tracks = self._people.tracks + self._remembered
        return any(abs(one.at - complex(at.x, at.y)) < IN_WAY_M for one in tracks)
