# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps a body on the floor that it holds, whatever its skill or its pilot commands (invariant
I9).

While a skill's path is clear of other robots, the skill steers, within a wide strip along that
path. Otherwise the traffic controller plans a route, and the guard steers along it.

A body that senses its neighbours walks on without held floor while it has no leader. It cannot
know which machines run then, so it keeps out of the reach of all (invariant I21).
"""

from __future__ import annotations

import cmath
import itertools
import math
from collections.abc import Callable, Sequence

from msgspec import structs

from muster.core.coordinator.base.effects import GrantFloor
from muster.core.floor import geometry
from muster.core.floor.config import TRACK_M, FloorConfig
from muster.core.floor.messages import FloorRequest, Strip
from muster.core.floor.planning.people_costs import WORTH_A_DETOUR_S
from muster.core.progress.obstructions import wait_for
from muster.core.site.sizes import whole_cm
from muster.core.site.zones import Zones
from muster.core.types import Pose2D, TaskSpec, separation
from muster.core.waits import Wait, WaitKind
from muster.execution.held_floor import HeldFloor
from muster.execution.itinerary import Itinerary, ItineraryReader
from muster.execution.pilot import STANDING
from muster.execution.route_follower import steer
from muster.execution.route_obstacles import PASSED_M, RouteObstacles, things_ahead
from muster.execution.safeguards.implied_stops import ImpliedStops
from muster.execution.safeguards.obstacle_stop import LEAST_SPEED, OBSTACLE
from muster.execution.safeguards.pair_role import PairRole
from muster.execution.safeguards.pose_check import PoseCheck
from muster.execution.safeguards.retreat import Retreat
from muster.execution.safeguards.rule_keeper import RuleKeeper
from muster.execution.skills import BodyView, SkillStep, Twist2D
from muster.execution.speed_limit import no_faster_than
from muster.execution.values import replace

STOPS_S = 1.0
"""[s] after its last command to walk at which a body stands."""
NEEDS_M = 1.8
"""[m] of a skill's path that are to be held."""
BLIND_PATH_M = 2.0
"""[m] in the direction of its command that a skill without a path is taken to want."""
HELD_S = (1.0, 5.0)
"""[s] without floor after which a skill is told to wait, and for how long at a time."""
NARROW_M = (1.0, 0.45)
"""[m] of its own path that a body keeps when it begins to be led: the first that fits. The
second is only for a body that is slow."""
RETURNED_M = 0.2
"""[m] of a planned route that a body returns at a time, while nobody waits for it."""
FLOOR, PARTNER = Wait(WaitKind.FLOOR), Wait(WaitKind.PARTNER)


class FloorGuard:
    """Of one body. Call `begin_step`, `steer` and `limit` once in each step, in that order."""

    def __init__(
        self,
        config: FloorConfig,
        zones: Zones,
        permit: GrantFloor | None,
        rules: RuleKeeper | None = None,
        pose_check: PoseCheck | None = None,
        reaches: Callable[[], Sequence[tuple[Pose2D, float]]] = tuple,
    ) -> None:
        self.request: FloorRequest | None = None
        """For the coordinator. Replaced as a whole, so any thread may read it."""
        self.is_led = False
        """The guard steers, and the skill's commands are ignored."""
        self.is_waiting = False
        """The body wants to walk, and has no floor to walk on."""
        self.cause: Wait | None = None
        """Why the guard holds the body back in this step, if it does."""
        self.is_posture_assumed = False
        """As in `FloorRequest`."""
        self.held: HeldFloor | None = None
        self.load = PairRole()
        self.retreat = Retreat()
        self._config = config
        self._zones = zones
        self._rules = rules
        self._pose_check = pose_check
        self._reaches = reaches
        self._stops = ImpliedStops()
        self._reader = ItineraryReader(zones)
        self._permit = permit
        self._grant = permit.grant if permit else None
        self._number = self._grant.number if self._grant else 0
        self._itinerary = Itinerary([], [])
        self._is_enforced = self._has_lapsed = self._is_recalled = False
        self._command = STANDING
        self._walked_at = self._wished_at = self._held_until = -math.inf
        self._strode_at = -math.inf
        """When it was last commanded a speed from which it cannot stop within a track's room."""
        self._refused_since = math.inf
        self._obstacles = RouteObstacles()
        self._waits_for_person_at: Pose2D | None = None
        self._people: Strip | None = None
        self._is_kept_off = False
        """Somebody who stands has stopped the body, and lets it follow its floor no further."""
        self._ahead: tuple[object, ...] = ()
        self._reported_at = 0j
        """The route ahead of the body, and its position, when the strips were last made."""

    @property
    def holds_skill(self) -> bool:
        """The skill is not to expect that its commands are obeyed."""
        awaits_floor = self.load.is_waiting and bool(self._grant and self._grant.waits_for)
        return self.is_led or self._held_until > -math.inf or awaits_floor

    @property
    def awaits_check(self) -> bool:
        """The team controls its floor, and has not accepted a pose of this process yet."""
        check = self._pose_check
        return self._permit is not None and check is not None and not check.is_checked

    @property
    def is_beside(self) -> bool:
        """The goal is taken by the crew, and the body has come as near as it can."""
        return self.is_led and self._grant is not None and self._grant.is_beside

    def take_zones(self, zones: Zones) -> None:
        """Go by the zones of another version of the site, and keep the floor that is held."""
        self._zones, self._reader = zones, ItineraryReader(zones)

    def route(self) -> tuple[Pose2D, ...]:
        """The points ahead along which the guard steers."""
        if not self.is_led or self.held is None:
            return ()
        return tuple(Pose2D(at.real, at.imag, 0.0, self.held.level) for at in self.held.line[1:])

    def begin_step(self, permit: GrantFloor | None, view: BodyView, now: float) -> None:
        """Take the newest grant, and give back the floor that the body has left."""
        here, self._permit = view.pose, permit
        held = self.held = self.held or HeldFloor(self._config, here)
        self._has_lapsed = permit is None or now >= permit.until
        walks_alone = self._has_lapsed and view.senses_others and not self.awaits_check
        if (permit and permit.offline) or (self._rules and self._rules.book.without_radio):
            walks_alone = False  # A teammate without radio may be moving on its own floor.
        self._is_enforced = permit is not None and not (walks_alone and not self.load.is_stated)
        held.follow(here, self._itinerary.next_stop)
        grant = self._grant = permit.grant if permit is not None else None
        self._is_recalled = grant is not None and grant.is_recalled
        if grant is not None and grant.number > self._number:
            self._number, self._held_until = grant.number, -math.inf
            if grant.strip is not None and not (self._has_lapsed or self.retreat.is_on):
                self.retreat.take_exit(grant.lift_exit)
                held.take(grant.strip, here, held.stops_at(here, self._command))
                self._walked_at = now
        self.load.heed(permit, len(held.line) == 1)
        if now > self._held_until:
            self._held_until = -math.inf

    def heed_people(
        self, standing: list[complex], stood_s: float, wait_at: Pose2D | None, top_speed: float
    ) -> None:
        """Take where people stand, for how long one has stopped the body, and where it waits for
        one. It gives back floor that leads into somebody, or no longer to where it wants to go, so
        that the controller can plan anew from close by."""
        obstacles, held, is_new = self._obstacles, self.held, wait_at != self._waits_for_person_at
        obstacles.people, obstacles.stood_s, self._waits_for_person_at = standing, stood_s, wait_at
        obstacles.passes_people = not self.load.is_towed
        if held is None or not self.is_led or held.is_wide or self.load.is_stated:
            return
        has_radio = self.retreat.speed == math.inf  # Without it, no new floor would come.
        if has_radio and (is_new or obstacles.is_person_on(held.line)):
            held.cut(self._config.stopping_m(top_speed))

    def pass_people(
        self,
        people: Strip | None,
        delay_s: Callable[[Sequence[complex], float], float],
        top_speed: float,
    ) -> None:
        """Take those from whom the body keeps a distance. If somebody new delays the walk over its
        floor, it gives that back, so that a route round them can begin close by."""
        is_new, self._people, held = people is not self._people, people, self.held
        self._is_kept_off = False
        if held is None or held.is_wide or self.load.is_stated or self.retreat.speed < math.inf:
            return
        if is_new and delay_s(held.line, top_speed) > WORTH_A_DETOUR_S:
            held.cut(self._config.stopping_m(top_speed))
        is_stopped = self._obstacles.stood_s > STOPS_S
        self._is_kept_off = is_stopped and delay_s(held.line, top_speed) == math.inf

    def steer(
        self, step: SkillStep, view: BodyView, zone: tuple[str, str], now: float
    ) -> SkillStep:
        """Replace the skill's command if the body is to follow a planned route."""
        held, here = self.held, view.pose
        assert held is not None
        load = self.load
        load.take(step, view)
        route, must_steer = self._stops.read(step, view, self.is_waiting, now)
        before, self._itinerary = self._itinerary.goals, self._reader.read(route, here, zone, now)
        if must_steer and not self._itinerary.waits:
            self._itinerary = replace(self._itinerary, goals=[])
        goals, grant = self._itinerary.goals, self._grant
        has_way = bool(goals) or load.is_towed
        may_lead = self._is_enforced and has_way and not self._obstacles.skill_steers
        view = load.without_mate(view)
        self.is_led = may_lead and grant is not None and grant.is_led
        self.cause = PARTNER if load.is_towed or load.speed < LEAST_SPEED else None
        if load.is_turning:
            return self._stop(step, PARTNER)
        if not self.is_led:
            met = self._obstacles.while_not_led(view, now)
            return step if met is None else replace(step, obstacle=step.obstacle or met)
        is_replanned = not (held.is_wide or self.retreat.speed < math.inf)  # That needs radio.
        if before and goals != before[-len(goals) :] and is_replanned:
            held.shorten(self._config.stopping_m(view.top_speed))
        if self._cannot_follow(zone[0]):
            return self._stop(step, FLOOR)
        if held.is_wide:
            tracks = (geometry.prefix(self._itinerary.path, metres) for metres in NARROW_M)
            stops_at = held.stops_at(here, self._command)
            is_slow = now - self._strode_at > self._config.reaction_s
            if not any(
                geometry.is_within(stops_at, track, TRACK_M) and held.narrow_to(track)
                for track in itertools.islice(tracks, None if is_slow else 1)
            ):
                return self._stop(step, FLOOR)
        line, degrees = held.line, grant.onward_deg if grant is not None else None
        onward = 0j if degrees is None else cmath.rect(1.0, math.radians(degrees))
        if self._itinerary.next_stop in line[1:]:
            index = line.index(goals[0], 1)
            after = onward if len(goals) > 1 else 0j
            after = line[index + 1] - goals[0] if index + 1 < len(line) else after
            line, onward = line[: index + 1], after / abs(after) if after else 0j
        command = steer(here, line, min(view.top_speed, load.speed), onward)
        is_pressing = math.hypot(self._command.vx, self._command.vy) > 0.1
        obstacle = self._obstacles.while_led(view, line, is_pressing, now)
        gives_way = self._obstacles.stood_s > STOPS_S and self._obstacles.is_person_on(line)
        if obstacle is not None or (
            (self._obstacles.skill_steers or gives_way or self._is_kept_off) and not load.is_stated
        ):
            held.shrink(here)  # Otherwise every later route would begin through the obstacle.
        if obstacle is not None or self._obstacles.is_blocked:
            command, self.cause = STANDING, OBSTACLE
        return replace(step, command=command, obstacle=obstacle)

    def _stop(self, step: SkillStep, cause: Wait) -> SkillStep:
        self.cause = cause
        return replace(step, command=STANDING)

    def limit(
        self,
        step: SkillStep,
        view: BodyView,
        spec: TaskSpec | None,
        task: str,
        zone: tuple[str, str],
        now: float,
    ) -> SkillStep:
        """Slow a command so that the body can stop on its floor, and renew the request.

        Parameters
        ----------
        spec, task : the attempt under way; None for an idle body.
        zone : the one that the body may walk in, and the one that it is in or waits for.
        """
        if (share := self.load.share_before_partner(view, step.command, self._config)) < 1.0:
            step = no_faster_than(step, share * math.hypot(step.command.vx, step.command.vy))
        held, wish = self.held, step.command
        assert held is not None
        if spec is None or step.outcome is not None:
            spec = None
            self._stops.reset()
        share, path = self._slow_down(held, view.pose, wish, now), self._path(view, wish)
        is_shut_in = zone[1] != zone[0] and bool(self._zones.at(view.pose))
        if wish != STANDING or self.holds_skill or not path:
            self._wished_at = now
        is_walking = bool(path) and now - self._wished_at <= STOPS_S
        self._return_floor(held, view, is_shut_in or not is_walking, zone[0], now)
        self._note_refusal(held, share == 0.0, now)
        needs_floor = is_walking and not self.is_led and (share < 0.5 or self._leaves(path))
        self._ask(view, spec, task, zone, is_shut_in, path, needs_floor, now)
        step = step if share == 1.0 else replace(step, command=self._command)
        return self._state_wait(step, path, view, zone[1]) if self.is_waiting and spec else step

    def limit_retreat(self, step: SkillStep, view: BodyView, now: float) -> SkillStep:
        """Do the same in place of `steer` and `limit`, while the body walks back into coverage."""
        assert self.held is not None and self.request is not None
        self.is_led = self.is_waiting = False
        self.cause, self._itinerary, self._ahead = None, Itinerary([], []), ()
        self._slow_down(self.held, view.pose, step.command, now)
        if self._is_recalled:
            self._return_floor(self.held, view, True, '', now)
        self.request = structs.replace(
            self.request,
            held=self.held.strip,
            number=self._number,
            goals=None,
            path=None,
            needs_floor=False,
            is_working=True,
            kept=self.retreat.kept,
            dead_spot=self.retreat.dead_spot,
            doubt=self._pose_check.doubt if self._pose_check is not None else None,
        )
        return replace(step, command=self._command)

    def _slow_down(self, held: HeldFloor, here: Pose2D, wish: Twist2D, now: float) -> float:
        """Set the command that the floor allows, and return its share of the wanted speed."""
        share, speed = 1.0, math.hypot(wish.vx, wish.vy)
        if self._is_enforced and speed:
            must_stand = (self._has_lapsed and not self.retreat.is_on) or self._is_recalled
            share = 0.0 if must_stand else held.allowed_share(here, wish)
        elif speed and self._enters_reach(here, held.stops_at(here, wish)):
            share = 0.0
        self._command = Twist2D(share * wish.vx, share * wish.vy, wish.wz)
        if share * speed:
            self._walked_at = now
            if self._config.stopping_m(share * speed) > TRACK_M:
                self._strode_at = now
        return share

    def _enters_reach(self, here: Pose2D, stops_at: complex) -> bool:
        """Whether a walk leads into a machine's reach, or deeper into it."""
        line, body_m = (complex(here.x, here.y), stops_at), self._config.spacing_m / 2
        return any(
            geometry.enters(line, (complex(at.x, at.y), metres + body_m))
            for at, metres in self._reaches()
            if separation(here, at) < math.inf
        )

    def _return_floor(
        self, held: HeldFloor, view: BodyView, is_idle: bool, zone: str, now: float
    ) -> None:
        """A towed body keeps the track of its leader, which it could not find again."""
        is_idle = self._is_recalled or ((is_idle or self._has_lapsed) and not self.load.is_towed)
        must_narrow = self.is_led and (held.is_wide or self._cannot_follow(zone))
        if view.is_fallen:
            held.lie(view.pose)
        elif (is_idle or must_narrow or self.load.is_turning) and now - self._walked_at > STOPS_S:
            held.shrink(view.pose)

    def _ask(
        self,
        view: BodyView,
        spec: TaskSpec | None,
        task: str,
        zone: tuple[str, str],
        is_shut_in: bool,
        path: list[complex],
        needs_floor: bool,
        now: float,
    ) -> None:
        assert self.held is not None
        is_coupled = spec is not None and spec.robots_needed > 1 and view.is_holding
        itinerary, check = self._itinerary, self._pose_check
        must_steer = not itinerary.goals or self._obstacles.skill_steers
        must_steer |= is_coupled and not self.load.leads
        goal = itinerary.goals[-1] if itinerary.goals else None
        held_strip, goals, path_strip = self._strips(self.held, path)
        self.request = FloorRequest(
            held_strip,
            self._number,
            goals,
            path_strip,
            needs_floor=needs_floor,
            is_working=spec is not None and (is_shut_in or must_steer),
            waits=itinerary.waits,
            stay_s=min(spec.duration_s, 1e9) if spec is not None and itinerary.is_whole else 0.0,
            speed=min(max(min(view.top_speed, self.load.top_speed), 0.01), 100.0),
            zone=zone[0],
            crew=task if spec is not None and spec.robots_needed > 1 else '',
            is_coupled=is_coupled,
            senses_others=view.senses_others,
            obstacles=self._obstacles.points(view, self.is_led, goal, now),
            shut_in=zone[1] if is_shut_in else '',
            rules=self._rules.packed if self._rules is not None else b'',
            doubt=check.doubt if check is not None else None,
            unchecked=view.pose if check is not None and not check.is_checked else None,
            is_fallen=view.is_fallen,
            load=self.load.stated,
            radius_cm=whole_cm(self._config.reach_m(view.is_fallen)),
            kept=self.retreat.kept,
            lift_exit=self.retreat.lift_exit,
            dead_spot=self.retreat.dead_spot,
            people=self._people,
            is_posture_assumed=self.is_posture_assumed,
        )

    def _state_wait(
        self, step: SkillStep, path: list[complex], view: BodyView, zone: str
    ) -> SkillStep:
        grant, self.cause = self._grant, FLOOR
        # If the controller names nobody, one of these is why it gives no further floor.
        if self._itinerary.waits:
            self.cause = Wait(WaitKind.ZONE, zone)
        elif self._obstacles.is_at_one(view.pose) or self._obstacles.is_person_on(path, PASSED_M):
            self.cause = OBSTACLE
        elif path and not self.is_led and things_ahead(view, path, PASSED_M):
            self.cause = OBSTACLE  # Its skill steers off the granted floor to avoid that.
        if self.load.is_waiting and self.holds_skill:
            step = replace(step, wait=None)
        if step.wait is not None:
            return step
        if grant is None or self._has_lapsed:
            return step.waiting(Wait(WaitKind.LEADER))
        if grant.refusal is not None:
            return step.waiting(grant.refusal)
        if self._obstacles.is_on(path, view):  # More floor would not get it past.
            return step.waiting(OBSTACLE)
        for one in grant.obstructions or ():
            if one.robot == grant.waits_for and one.barrier is not None:  # It holds no floor.
                return step.waiting(wait_for(one))
        return step.waiting(Wait(WaitKind.FLOOR, grant.waits_for)) if grant.waits_for else step

    def _strips(
        self, held: HeldFloor, path: list[complex]
    ) -> tuple[Strip, Strip | None, Strip | None]:
        """The floor, the goals and the path to report. The last ones are reused after a short
        walk along the route. This is safe, because the older strip contains the present one."""
        goals, last, grant = self._itinerary.goals, self.request, self._grant
        ahead = self._number, held.room_m, held.line[1:], goals, path[1:]
        is_alone = self.is_led and grant is not None and not grant.is_followed
        is_near = len(held.line) > 1 and abs(held.line[0] - self._reported_at) < RETURNED_M
        if is_alone and is_near and last and not last.crew and ahead == self._ahead:
            return last.held, last.goals, last.path
        self._ahead, self._reported_at = ahead, held.line[0]
        return (
            held.strip,
            Strip.of(held.level, goals) if goals else None,
            Strip.of(held.level, path) if path else None,
        )

    def _cannot_follow(self, own_zone: str) -> bool:
        """Whether the floor enters a zone that the body queues for, or an area that has begun. The
        body could not follow it to its end, so it would never reach a route that goes on."""
        assert self.held is not None
        if self._rules is not None and not self.held.is_wide and self._rules.bars(self.held.line):
            return True
        if not self._itinerary.waits:
            return False
        line = [Pose2D(at.real, at.imag, 0.0, self.held.level) for at in self.held.line]
        return bool(self._zones.ahead(line, math.inf, besides=own_zone)[0])

    def _path(self, view: BodyView, wish: Twist2D) -> list[complex]:
        """Where the skill wants to go: to its waiting spot, along its path, or straight on."""
        here, velocity = complex(view.pose.x, view.pose.y), complex(wish.vx, wish.vy)
        if view.wait_at is not None and self._itinerary.path:
            return [here, complex(view.wait_at.x, view.wait_at.y)]
        if self._itinerary.path or not velocity:
            return self._itinerary.path
        metres = max(BLIND_PATH_M, 2 * self._config.stopping_m(abs(velocity)))
        return [here, here + metres * velocity / abs(velocity) * cmath.rect(1.0, view.pose.yaw)]

    def _leaves(self, path: list[complex]) -> bool:
        """Whether the next metres of a path come near the edge of the floor."""
        assert self.held is not None
        room_m = max(self.held.room_m - 2 * TRACK_M, TRACK_M)
        return any(
            geometry.to_line(x, self.held.line) > room_m for x in geometry.prefix(path, NEEDS_M)
        )

    def _note_refusal(self, held: HeldFloor, is_refused: bool, now: float) -> None:
        self._refused_since = min(self._refused_since, now) if is_refused else math.inf
        if now - self._refused_since > HELD_S[0] and not self.is_led:
            self._held_until = now + HELD_S[1]
        is_held = self._held_until > now or (self.load.is_waiting and self.holds_skill)
        self.is_waiting = is_refused or is_held or (self.is_led and len(held.line) == 1)
