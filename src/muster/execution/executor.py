# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The skill executor: one attempt at a time, from a skill's wishes to a body's command.

Each step updates what the safeguards know, has `muster.execution.steering` choose a command, and
passes that through the table in `muster.execution.limits`.
The body controller (`muster.execution.controller`) steps it.
"""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from msgspec import structs

from muster.core.coordinator.base.config import DRIVE, CoordinatorConfig
from muster.core.coordinator.base.effects import SwitchSite
from muster.core.coordinator.base.events import BodySensed, Whereabouts
from muster.core.coordinator.base.sites import CHANGED
from muster.core.floor.config import FloorConfig
from muster.core.floor.messages import FloorRequest
from muster.core.floor.people import PeopleConfig
from muster.core.health.handicaps import Handicap
from muster.core.loads import split_hint
from muster.core.site.obstacles import ObstacleMemory
from muster.core.site.renames import renamed_spec
from muster.core.site.zones import Zones
from muster.core.traffic.spots import Spots
from muster.core.types import (
    Cargo,
    ConfigurationError,
    MusterError,
    Outcome,
    Pose2D,
    RobotReport,
    TaskId,
    TaskSpec,
)
from muster.core.waits import Wait, WaitKind
from muster.core.work_clock import WorkClock
from muster.execution.authority import Authority
from muster.execution.building_status import BuildingStatus, Needs
from muster.execution.execution import Execution, Limits
from muster.execution.fencing import Fence
from muster.execution.floor_guard import FloorGuard
from muster.execution.limits import Cause, permit
from muster.execution.motion_monitor import with_test_turn
from muster.execution.people.keeper import PERSON
from muster.execution.people.lookout import Lookout
from muster.execution.quick_init import quick_init
from muster.execution.safeguards.dead_man import DeadMan
from muster.execution.safeguards.drive_bounds import DriveBounds
from muster.execution.safeguards.obstacle_stop import OBSTACLE
from muster.execution.safeguards.return_walk import ReturnWalk
from muster.execution.safeguards.site_change import InheritedPlace, OutdatedAttempt
from muster.execution.safeguards.standstill import Standstill
from muster.execution.seen_floor import Ahead, Surroundings
from muster.execution.situation import Safeguards, Situation, Source
from muster.execution.skills import (
    SHUT,
    BodyView,
    PilotAccess,
    Skill,
    SkillFactory,
    SkillStep,
    Trouble,
)
from muster.execution.steering import IDLE as IDLE
from muster.execution.steering import Steering
from muster.execution.values import replace
from muster.runtime.files.floor import floor_of
from muster.runtime.files.world_file import World
from muster.runtime.routes import Routes, adopt

SLOWED = ', slowly because '
"""Joins the activity of a slowed body and the cause."""


class NotHereError(MusterError):
    """This robot cannot perform an attempt, though another may."""

    def __init__(self, detail: str, trouble: Trouble) -> None:
        super().__init__(detail)
        self.trouble = trouble


@quick_init
@dataclass(frozen=True)
class Output:
    """The result of one step."""

    step: SkillStep = IDLE
    """The part of the skill's wishes that is allowed. Its command is zero after an outcome."""
    execution: Execution | None = None
    """The attempt that was stepped. After an outcome, the driver must `cancel` it, and report its
    end only when nothing is `running` any more."""
    needs: Needs = field(default_factory=Needs)
    """The doors and the lift to ask the building for."""
    level: str = ''
    """The level at which a lift ride has just ended; otherwise empty."""
    is_keeping_place: bool = False
    """The body is to stand, and the command only undoes its drift."""
    causes: tuple[Cause, ...] = ()
    """The rows of the table of limits that have reduced the command, in their order."""


class SkillExecutor:
    """Runs the skills of one robot within its authority. One thread steps it; any thread may read
    `whereabouts`, `obstacles` and `cargo`.

    Parameters
    ----------
    skills : by task kind.
    zones : where the body may walk only with the coordinator's clearance.
    piloting : how skills walk on a robot that has a pilot.
    spots : where bodies wait for zones; by default those of the world.
    floor : the bounds on the body; None for one that takes up no room.
    max_speed : [m/s] that no command exceeds.
    people : None for a team that does not tell people from other obstacles.
    """

    def __init__(
        self,
        world: World,
        skills: Mapping[str, SkillFactory],
        authority: Authority,
        zones: Zones,
        piloting: PilotAccess | None = None,
        spots: Spots | None = None,
        floor: FloorConfig | None = None,
        max_speed: float | None = None,
        people: PeopleConfig | None = None,
    ) -> None:
        self.execution: Execution | None = None
        """The attempt under way."""
        self.dead_man: DeadMan | None = None
        """Takes a person's commands while they may drive the body."""
        self.wait: Wait | None = None
        """What the attempt waited for in the last step."""
        self.waits_unseeing = False
        """Only an obstacle that has left the field of view stops the body."""
        self.surroundings: Surroundings | None = None
        """For the senses of a robot with a limited view of people; otherwise None."""
        self.test_turn = 0.0
        """[rad/s] at which a body turns that walks along a path by itself."""
        self.is_posture_assumed = False
        """The senses have not been told whether the body has fallen."""
        self.keeps_place = True
        """The controller clears this while nothing may be commanded, as in an emergency stop."""
        self.handicap = Handicap()
        """What keeps the body below its best. The controller renews it."""
        self._parts = parts = Safeguards(world, authority, zones, spots, floor, max_speed, people)
        self.pose_check = parts.pose_check
        """While it has a problem, the robot is unfit."""
        self._standby: DeadMan | None = None
        """Takes the commands of a person who has taken the body, until it is free for them."""
        self._skills = skills
        self._authority = authority
        self._standstill = Standstill()
        self._is_holding = False
        self._fence = Fence()
        self._obstacles = ObstacleMemory()
        self._site: SwitchSite | None = None
        self._next_building: CoordinatorConfig | None = None
        self._begun_with = TaskSpec(kind=''), world
        self._outdated: OutdatedAttempt | None = None
        self._place = InheritedPlace()
        self._return = ReturnWalk(self._skill_for)
        self._work_clock = WorkClock()
        is_large = parts.body.radius_m > FloorConfig.radius_m
        self._steering = Steering(self._step_attempt, self._return, piloting, is_large)

    @property
    def world(self) -> World:
        """The version of the site that the body works on."""
        return self._parts.world

    @property
    def zones(self) -> Zones:
        return self._parts.zones

    @property
    def guard(self) -> FloorGuard | None:
        """Keeps the body on its floor; None for one that takes up no room."""
        return self._parts.floor_guard

    @guard.setter
    def guard(self, guard: FloorGuard | None) -> None:
        self._parts.floor_guard = guard

    @property
    def controls(self) -> DeadMan | None:
        """Where a person's commands go; None while the body accepts none."""
        return self.dead_man or self._standby

    def _stand_by_for_driver(self) -> None:
        spec = self._authority.drive if self.dead_man is None else None
        if spec is None:
            self._standby = None
        elif self._standby is None or self._standby.spec != spec:
            self._standby = DeadMan(spec, DriveBounds(self.world, self._parts.body))

    def _follow_site(self) -> None:
        """Take the coordinator's version of the site. Zones, doors and lifts wait for the end of
        a ride."""
        switch, parts = self._authority.site, self._parts
        if switch is not None and switch is not self._site:
            self._site, world = switch, switch.site.world
            assert isinstance(world, World)
            if isinstance(switch.site.routes, Routes):
                adopt(switch.site.routes)
            config = self._next_building = switch.site.config
            parts.take_world(world, config.zones if config else parts.zones)
            if self.dead_man is not None:
                self.dead_man.bounds = DriveBounds(world, parts.body)
            elif self.execution is not None:
                self._outdated = OutdatedAttempt(*self._begun_with, world, switch.former_names)
                self.execution.rename_places(switch.former_names)
        if (config := self._next_building) is not None and not parts.building.is_riding:
            self._next_building = None
            parts.take_building(config.zones, config.spots)

    def sensed(self, report: RobotReport) -> BodySensed:
        """A report of the body, with what the coordinator needs to know of the executor."""
        execution = self.execution
        return BodySensed(
            report,
            self.whereabouts,
            self.cargo,
            self.floor_request,
            self.wait,
            self._parts.building.ride or self._standstill.cause,
            self._is_holding,
            execution.interrupted_calls if execution is not None else 0,
            self._authority.suspends,
            loads=self._parts.loads.tracker.reports,
        )

    @property
    def floor_request(self) -> FloorRequest | None:
        """The floor that the body holds, and where it wants to go."""
        guard = self._parts.floor_guard
        return guard.request if guard is not None else None

    @property
    def whereabouts(self) -> Whereabouts:
        """The zone that the body uses or needs next."""
        parts, guard = self._parts, self._parts.floor_guard
        seen, load = parts.zone_guard.whereabouts, parts.loads.load
        if parts.people is not None and parts.people.taken_stop is not None:
            seen = structs.replace(seen, taken_stop=parts.people.taken_stop)
        if (standby := self._standby) is not None and standby.was_told_to_move:
            seen = structs.replace(seen, is_driver_waiting=True)
        is_riding, retreats = parts.building.is_riding, guard is not None and guard.retreat.is_on
        if (away := self._return.displacement) or retreats or is_riding or load != seen.load:
            return structs.replace(
                seen, is_riding=is_riding, load=load, is_retreating=retreats, displacement=away
            )
        return seen

    @property
    def cargo(self) -> tuple[TaskId, Cargo] | None:
        """The newest parcel that was taken up."""
        return self._parts.loads.cargo

    @property
    def obstacles(self) -> tuple[Pose2D, ...]:
        """The obstacles that skills have met recently."""
        return self._obstacles.points

    @property
    def wait_at(self) -> Pose2D | None:
        """Where the body waits for its turn in a zone; None if it need not."""
        return self._parts.zone_guard.wait_at

    @property
    def waits_for_person(self) -> complex | None:
        """Where a remembered person holds the body up, at a place that no look has shown."""
        lookout = self._parts.lookout
        return lookout.waits_for if lookout is not None else None

    @property
    def awaits_floor(self) -> bool:
        """The body stands because its range sensors show no floor ahead."""
        return self._parts.awaits_floor

    @property
    def is_held(self) -> bool:
        """The body waits for a door or a lift."""
        return self._parts.building.is_held

    @property
    def building(self) -> BuildingStatus | None:
        """The states of doors and lifts, which the driver updates; None if the site has none."""
        return self._parts.building.status if self._parts.building else None

    def admit(self, task_id: TaskId, attempt: int, step: int = 0, repeat: int = 0) -> bool:
        """Check the fencing token: an attempt is admitted once, and never after a later one."""
        return self.execution is None and self._fence.admit(task_id, attempt, step, repeat)

    def begin(self, task_id: TaskId, attempt: int, spec: TaskSpec, limits: Limits) -> Execution:
        """Begin an admitted attempt.

        Raises
        ------
        ConfigurationError
            if no robot could perform it.
        NotHereError
            if this robot cannot.
        """
        self._follow_site()
        if self._site is not None:  # the site may have changed since the attempt was sent
            spec = renamed_spec(spec, self._site.former_names)
        self._begun_with, self._outdated = (spec, self.world), None
        self._place.begin((task_id, attempt), spec, self.world)
        is_driven = spec.kind == DRIVE
        body = self._parts.body
        self.dead_man = DeadMan(spec, DriveBounds(self.world, body)) if is_driven else None
        skill = self.dead_man or self._skill_for(spec)
        self.execution = Execution(task_id, attempt, spec, skill, self._authority, limits)
        self._parts.loads.begin(self.execution)
        self._standstill = Standstill(spec.kind)
        self._return.begin(self.execution, self._first_stop(spec))
        return self.execution

    def _first_stop(self, spec: TaskSpec) -> Pose2D | None:
        if not spec.stops:
            return None
        stop, world = spec.stops[0], self.world
        at = world.pose_of(stop.place) if stop.place in world.places else stop.pose
        return structs.replace(at, level=world.level_of(at.level))

    def freeze_hands(self, is_frozen: bool) -> None:
        """Set whether an emergency stop keeps the hands as they are."""
        self._parts.loads.is_frozen = is_frozen

    def stop(self, reason: str) -> None:
        """End the attempt under way, if there is one, at the next step."""
        if self.execution is not None:
            self.execution.stop_reason = reason

    def step(self, view: BodyView, now: float, site_now: float | None = None) -> Output:
        """Advance by one period.

        Parameters
        ----------
        view : what the sensors last told. `sensed_age_s` is infinite before the first odometry.
        now : [s] steady time, on the clock of the authority.
        site_now : [s] time that passes as fast as the site does; by default `now`.
        """
        site_now = now if site_now is None else site_now
        self._follow_site()
        self._stand_by_for_driver()
        view, parts, attempt = self._check_pose(view, now, site_now), self._parts, self.execution
        if self.dead_man is not None:
            self.dead_man.tick(now)
        if view.has_own_hands and not view.senses_holding:
            view = replace(view, is_holding=parts.loads.tracker.is_holding)
        self._is_holding, view = view.is_holding, parts.loads.limit_speed(view)
        if level := parts.building.arrival(view.pose.level, site_now):
            view = replace(view, pose=structs.replace(view.pose, level=level))
        situation = self._observe(view, now, site_now)
        step = self._steering.choose(situation)
        if situation.source is Source.NONE:
            step = self._stand_idle(situation)
        elif self.test_turn and not situation.is_driven:
            step = with_test_turn(step, self.test_turn)
        step, of_work, causes = permit(step, situation, self._steering)
        if situation.work is not None:
            parts.building.renew_late_lifts(self._obstacles, step.obstacle, site_now)
            self._obstacles.update(view.pose, step.obstacle, site_now)
        if step.outcome is not None:
            self.execution = self.dead_man = None
            self._return.cancel()
        self.waits_unseeing, parts.awaits_floor = situation.waits_unseeing, situation.lacks_floor
        if parts.lookout is not None:
            self._note_surroundings(parts.lookout, situation)
        self.wait = self._stated_wait(of_work, situation)
        self.pose_check.note_command(step.command, site_now)
        is_keeping_place = situation.source is Source.PLACE_KEEPING
        return Output(
            _with_cause(step, causes),
            attempt,
            parts.building.needs,
            level,
            is_keeping_place,
            causes,
        )

    def _note_surroundings(self, lookout: Lookout, situation: Situation) -> None:
        parts, view, world = self._parts, situation.view, self.world
        level, seen = view.pose.level, view.seen_floor
        shut = {name.removeprefix(SHUT) for name in view.objects if name.startswith(SHUT)}
        shut |= parts.building.shut(level) if parts.building else set()
        leaves = (world.leaf(door) for door in world.doors if door.name in shut)
        route = parts.floor_guard.route() if parts.floor_guard is not None else ()
        self.surroundings = Surroundings(
            parts.people.stated if parts.people is not None else PeopleConfig(),
            floor_of(world, level),
            tuple(one for one in leaves if one.level == world.level_of(level)),
            [
                *(complex(at.x, at.y) for at in route),
                complex(view.pose.x, view.pose.y),
                *lookout.way,
            ],
            situation.lacks_view,
        )
        is_averted = seen is not None and seen.ahead is Ahead.AVERTED
        parts.awaits_view = situation.lacks_view and is_averted

    def _check_pose(self, view: BodyView, now: float, site_now: float) -> BodyView:
        """Return the view with the pose that can be trusted."""
        building, check = self._parts.building, self.pose_check
        building.status.expire(site_now)
        if building.check_ride(view.pose, check.is_located) or view.is_localising:
            check.excuse(site_now)
        if not check.is_checked and math.isfinite(view.sensed_age_s):
            floor = self._authority.floor
            check.heed(floor.grant if floor else None, now)
        pose = view.pose if self._parts.floor_guard is None else check.update(view, site_now)
        return view if pose is view.pose else replace(view, pose=pose)

    def _observe(self, view: BodyView, now: float, site_now: float) -> Situation:
        """Tell the safeguards the news of the senses and of the coordinator."""
        parts, here, floor = self._parts, view.pose, self._authority.floor
        cleared, lag_s = self._authority.cleared(now), self._work_clock.lag_s(now, site_now)
        work_now, people = now - lag_s, parts.people
        if lag_s and floor is not None:  # The permit must lapse at the same moment.
            floor = structs.replace(floor, until=floor.until - lag_s)
        if parts.building or parts.building.status.alert:
            parts.building.heed(floor, here, work_now)
            parts.building.check_radio(floor.offline if floor is not None else None, here, now)
        parts.rules.heed(self._authority.conditions, here, site_now, self.dead_man is not None)
        if people is not None:
            people.see(view, site_now, cleared.people_go_first)
            people.note_standing(view, parts.world)
        if parts.lookout is None and _has_limited_view(view, parts):
            parts.lookout = Lookout()
        if parts.lookout is not None:
            parts.lookout.see(view, site_now)
        guard = parts.floor_guard if math.isfinite(view.sensed_age_s + here.x + here.y) else None
        if guard is not None:
            guard.is_posture_assumed = self.is_posture_assumed
            guard.begin_step(floor, view, work_now)
        if guard is not None and people is not None:
            guard.heed_people(people.standing, people.stood_s, people.wait_at, view.top_speed)
            # A waiting spot was chosen for the straight walk to it, so no route need avoid them.
            guard.pass_people(
                None if people.wait_at else people.to_pass, people.delay_s, view.top_speed
            )
        return Situation(
            parts,
            view,
            now,
            site_now,
            work_now,
            cleared,
            guard,
            attempt=self.execution,
            is_driven=self.dead_man is not None,
            is_stopped=not self.keeps_place,
            handicap=self.handicap,
        )

    def _stand_idle(self, situation: Situation) -> SkillStep:
        """Have a body without work return its zone, its doors and its floor."""
        parts, view, guard = self._parts, situation.view, situation.floor_guard
        if parts.lookout is not None:
            parts.lookout.rest()
        if parts.people is not None:
            parts.people.plan(IDLE, view, parts.zone_guard.spots)
        if math.isfinite(view.sensed_age_s):
            parts.zone_guard.stand(view.pose, situation.cleared, view)
            self._obstacles.update(view.pose, None, situation.site_now)
            situation.use_building(IDLE)
        if guard is not None:
            zones, now = situation.zone_names, situation.work_now
            guard.limit(guard.steer(IDLE, view, zones, now), view, None, '', zones, now)
        return situation.keep_load(IDLE)

    def _stated_wait(self, step: SkillStep, situation: Situation) -> Wait | None:
        """What the body waits for. A queue for a zone explains a lack of floor."""
        is_idle = self.execution is None and self._return.walk is None
        is_idle &= situation.source is not Source.RETREAT
        if is_idle or (self._parts.building.is_riding and step.wait is None):
            self._standstill.cause = None
            return None
        cause, hindrance = _hindrances(situation, step)
        here, now = situation.view.pose, situation.site_now
        wait = self._standstill.update(step, cause, here, now, hindrance)
        if wait is None or wait.kind is WaitKind.FLOOR:
            return self._parts.zone_guard.queue or wait
        return wait

    def _step_attempt(self, execution: Execution, view: BodyView, now: float) -> SkillStep:
        """An attempt that began on an earlier version of the site stops where that matters, and
        its failures use no retry."""
        outdated = self._outdated
        if outdated is not None:
            view = replace(view, conditions=outdated.in_old_names(view.conditions))
            if outdated.is_affected(view.pose, execution.last.path):
                execution.stop_reason = execution.stop_reason or CHANGED
        if (
            (site := self._site)
            and execution.path is None
            and self._place.has_moved(self.world, site.former_names)
        ):
            execution.stop_reason = execution.stop_reason or CHANGED
        if self.guard is not None and self.guard.awaits_check and execution.spec.stops:
            view = replace(view, is_localising=not self.pose_check.problem)
        step = execution.step(view, now, self.pose_check.problem)
        if outdated is not None and step.outcome is Outcome.TASK_FAILED:
            detail = f'{step.detail}; the site has changed since it began'
            return replace(step, outcome=Outcome.STOPPED, detail=detail, trouble=Trouble.NONE)
        return step

    def _skill_for(self, spec: TaskSpec) -> Skill:
        factory = self._skills.get(spec.kind)
        if factory is None:
            known = ', '.join(sorted(self._skills)) or 'none'
            detail = f'no skill {spec.kind!r} is installed here; there is: {known}'
            raise NotHereError(detail, Trouble.OTHER)
        try:
            return factory(split_hint(spec)[0], self.world)
        except ConfigurationError:
            raise
        except Exception as error:  # foreign code: it must not end one robot after another
            detail = f'skill {spec.kind} broke: {type(error).__name__}: {error}'
            raise NotHereError(detail, Trouble.SKILL_BROKE) from error


def _with_cause(step: SkillStep, causes: Sequence[Cause]) -> SkillStep:
    """Add to the activity of a walk why people, or the chance of them, slow it."""
    if not causes or step.wait is not None or not (step.activity and step.command.vx):
        return step
    text = next((x.text for x in causes if x.limit in ('people', 'free floor', 'seen floor')), '')
    return replace(step, activity=f'{step.activity}{SLOWED}{text}') if text else step


def _has_limited_view(view: BodyView, parts: Safeguards) -> bool:
    return bool(view.seen_floor or view.remembered or (parts.people and parts.people.sees_part))


def _hindrances(situation: Situation, step: SkillStep) -> tuple[Wait | None, Wait]:
    """Return what has held the body back in this step, and what would if its walk is resisted."""
    people, guard = situation.parts.people, situation.floor_guard
    cause = situation.parts.zone_guard.queue or (guard.cause if guard is not None else None)
    cause = cause or (OBSTACLE if situation.is_hindered else None)
    path = step.path if situation.is_hindered else ()
    hindrance = PERSON if people and people.is_cause(situation.view, path) else OBSTACLE
    if cause is None and (lookout := situation.parts.lookout) is not None and lookout.is_looking:
        return PERSON, hindrance
    if cause is OBSTACLE or (cause is None and people is not None and people.is_slowed):
        return hindrance, hindrance
    return cause, hindrance


def refusal(error: ConfigurationError | NotHereError) -> SkillStep:
    """The last step of an attempt that could not begin."""
    trouble = error.trouble if isinstance(error, NotHereError) else Trouble.NOT_POSSIBLE
    return SkillStep(outcome=Outcome.TASK_FAILED, detail=str(error), trouble=trouble)
