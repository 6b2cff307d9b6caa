# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The skill executor: one attempt at a time, from a skill's wishes to a body's command.

A driver has these duties:

1. Renew the `Authority` from the coordinator, and pass on its clearances and route conditions.
2. Call `admit` and then `begin` for each attempt.
3. Call `step` at a fixed rate, also while there is no attempt, and carry out the `Output`.
4. Report `obstacles` and what is `sensed` to the coordinator.

Each step applies, in this order: a stop, the lease, the body's fitness, the skill, collision
monitoring, zones, doors and lifts, speed limits, areas and restrictions, the floor that the body
holds, place keeping, people, and the range sensors. A stage that stops the body gives its cause.
"""

from __future__ import annotations

import math
from collections.abc import Mapping
from dataclasses import dataclass, field

from msgspec import structs

from muster.core.coordinator.base.config import DRIVE, CoordinatorConfig
from muster.core.coordinator.base.effects import ClearZone, SwitchSite
from muster.core.coordinator.base.events import BodySensed, Whereabouts
from muster.core.coordinator.base.sites import CHANGED
from muster.core.coordinator.execution.gate import is_in_place
from muster.core.floor.config import LAPSE_S, FloorConfig
from muster.core.floor.messages import FloorRequest
from muster.core.floor.people import PeopleConfig
from muster.core.loads import split_hint
from muster.core.site.obstacles import ObstacleMemory
from muster.core.site.renames import renamed_spec
from muster.core.site.sizes import excess_m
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
from muster.execution.building_access import BuildingAccess
from muster.execution.building_status import BuildingStatus, Needs
from muster.execution.execution import Execution, Limits
from muster.execution.fencing import Fence
from muster.execution.floor_guard import FloorGuard
from muster.execution.gate import Gate
from muster.execution.people.keeper import PERSON, PeopleKeeper
from muster.execution.pilot import STANDING
from muster.execution.route_follower import steer
from muster.execution.route_obstacles import things_ahead
from muster.execution.safeguards.dead_man import DeadMan, path_for_doors
from muster.execution.safeguards.drive_bounds import DriveBounds
from muster.execution.safeguards.load_keeper import LoadKeeper
from muster.execution.safeguards.obstacle_stop import OBSTACLE, stop_before_obstacles
from muster.execution.safeguards.place_keeper import PlaceKeeper
from muster.execution.safeguards.pose_check import PoseCheck
from muster.execution.safeguards.return_walk import ReturnWalk
from muster.execution.safeguards.rule_keeper import RuleKeeper
from muster.execution.safeguards.site_change import InheritedPlace, OutdatedAttempt
from muster.execution.safeguards.standstill import Standstill
from muster.execution.safeguards.wall_keeper import off_walls
from muster.execution.skills import (
    BodyView,
    Carrying,
    PilotAccess,
    Skill,
    SkillFactory,
    SkillStep,
    Trouble,
)
from muster.execution.speed_limit import no_faster_than, within_speed_limit
from muster.execution.values import Hindered, replace
from muster.runtime.files.floor import floor_of
from muster.runtime.files.world_file import World
from muster.runtime.routes import Routes, adopt, roadmap_of, routes_of
from muster.runtime.separation import people_on

IDLE = SkillStep()
FRESH_S = 0.4
"""[s] age of the odometry up to which a body keeps its place by it."""
RETREATING = 'walking back into radio coverage'
COORDINATOR_S = 1.0
"""[s] without a word from the coordinator after which a retreat stops."""


class NotHereError(MusterError):
    """This robot cannot perform an attempt, though another may."""

    def __init__(self, detail: str, trouble: Trouble) -> None:
        super().__init__(detail)
        self.trouble = trouble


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
        self._standstill = Standstill()
        self._is_hindered = False
        """Local avoidance, a wall or collision monitoring has held the body back in this step."""
        self._is_holding = False
        self._leased_zone = ''
        """That the body could walk in when it last had a lease."""
        self._take_world(world)
        self._skills = skills
        self._authority = authority
        self._piloting = piloting
        self._max_speed = math.inf if max_speed is None else max_speed
        self._fence = Fence()
        self._gate = Gate(zones, spots or routes_of(world).spots)
        self._access = BuildingAccess(world, zones)
        self._obstacles = ObstacleMemory()
        self._loads = LoadKeeper(world, zones)
        self.zones = zones
        self._site: SwitchSite | None = None
        self._next_building: CoordinatorConfig | None = None
        self._begun_with = TaskSpec(kind=''), world
        self._outdated: OutdatedAttempt | None = None
        self._place = InheritedPlace()
        self._body = floor or FloorConfig()
        self._rules = RuleKeeper(world, self._body)
        self._people_config = people
        self._people = self._people_keeper(world)
        self._keeper = PlaceKeeper()
        self._return = ReturnWalk(self._skill_for)
        self._work_clock = WorkClock()
        self.pose_check = PoseCheck(self._body)
        """While it has a problem, the robot is unfit."""
        self.guard = (
            FloorGuard(floor, zones, authority.floor, self._rules, self.pose_check)
            if floor
            else None
        )
        self.waits_unseeing = False
        """Only an obstacle that has left the field of view stops the body."""
        self.keeps_place = True
        """The driver clears this while nothing may be commanded, as in an emergency stop."""

    def _take_world(self, world: World) -> None:
        self.world = world
        """The version of the site that the body works on."""
        self._limited_roadmap = roadmap_of(world) if world.speed_limits else None

    def _people_keeper(self, world: World) -> PeopleKeeper | None:
        config = people_on(world, self._people_config)
        return PeopleKeeper(config, self._body, self._rules) if config else None

    def _follow_site(self) -> None:
        """Take the coordinator's version of the site. Zones, doors and lifts wait for the end of
        a ride."""
        switch = self._authority.site
        if switch is not None and switch is not self._site:
            self._site, world = switch, switch.site.world
            assert isinstance(world, World)
            if isinstance(switch.site.routes, Routes):
                adopt(switch.site.routes)
            self._take_world(world)
            self._rules.take_world(world)
            self._people = self._people_keeper(world)
            config = self._next_building = switch.site.config
            self._loads.take_world(world, config.zones if config else self.zones)
            if self.dead_man is not None:
                self.dead_man.bounds = DriveBounds(world, self._body)
            elif self.execution is not None:
                self._outdated = OutdatedAttempt(*self._begun_with, world, switch.former_names)
                self.execution.rename_places(switch.former_names)
        if (config := self._next_building) is not None and not self._access.is_riding:
            self._next_building, self.zones = None, config.zones
            gate, access = self._gate, self._access
            self._gate = Gate(config.zones, config.spots)
            self._gate.whereabouts = gate.whereabouts
            self._access = BuildingAccess(self.world, config.zones)
            self._access.status, self._access.needs = access.status, access.needs
            if self.guard is not None:
                self.guard.take_zones(config.zones)

    def sensed(self, report: RobotReport) -> BodySensed:
        """A report of the body, with what the coordinator needs to know of the executor."""
        execution = self.execution
        return BodySensed(
            report,
            self.whereabouts,
            self.cargo,
            self.floor_request,
            self.wait,
            self._access.ride or self._standstill.cause,
            self._is_holding,
            execution.interrupted_calls if execution is not None else 0,
            self._authority.suspends,
            loads=self._loads.tracker.reports,
        )

    @property
    def floor_request(self) -> FloorRequest | None:
        """The floor that the body holds, and where it wants to go."""
        return self.guard.request if self.guard is not None else None

    @property
    def whereabouts(self) -> Whereabouts:
        """The zone that the body uses or needs next."""
        seen, is_riding, load = self._gate.whereabouts, self._access.is_riding, self._loads.load
        retreats = self.guard is not None and self.guard.retreat.is_on
        if (away := self._return.displacement) or retreats or is_riding or load != seen.load:
            return structs.replace(
                seen, is_riding=is_riding, load=load, is_retreating=retreats, displacement=away
            )
        return seen

    @property
    def cargo(self) -> tuple[TaskId, Cargo] | None:
        """The newest parcel that was taken up."""
        return self._loads.cargo

    @property
    def obstacles(self) -> tuple[Pose2D, ...]:
        """The obstacles that skills have met recently."""
        return self._obstacles.points

    @property
    def wait_at(self) -> Pose2D | None:
        """Where the body waits for its turn in a zone; None if it need not."""
        return self._gate.wait_at

    @property
    def is_held(self) -> bool:
        """The body waits for a door or a lift."""
        return self._access.is_held

    @property
    def building(self) -> BuildingStatus | None:
        """The states of doors and lifts, which the driver updates; None if the site has none."""
        return self._access.status if self._access else None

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
        self.dead_man = DeadMan(spec, DriveBounds(self.world, self._body)) if is_driven else None
        skill = self.dead_man or self._skill_for(spec)
        self.execution = Execution(task_id, attempt, spec, skill, self._authority, limits)
        self._standstill = Standstill(spec.kind)
        self._return.begin(self.execution, self._first_stop(spec))
        return self.execution

    def _first_stop(self, spec: TaskSpec) -> Pose2D | None:
        if not spec.stops:
            return None
        stop, world = spec.stops[0], self.world
        at = world.pose_of(stop.place) if stop.place in world.places else stop.pose
        return structs.replace(at, level=world.level_of(at.level))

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
        self._access.status.expire(site_now)
        if self._access.check_ride(view.pose, self.pose_check.is_located) or view.is_localising:
            self.pose_check.excuse(site_now)
        if not self.pose_check.is_checked and math.isfinite(view.sensed_age_s):
            permit = self._authority.floor
            self.pose_check.heed(permit.grant if permit else None, now)
        pose = view.pose if self.guard is None else self.pose_check.update(view, site_now)
        if pose is not view.pose:
            view = replace(view, pose=pose)
        if self.dead_man is not None:
            self.dead_man.tick(now)
        if view.has_own_hands and not view.senses_holding:
            view = replace(view, is_holding=self._loads.tracker.is_holding)
        self._is_holding = view.is_holding
        output = self._advance(view, now, site_now)
        step = self._keep_place(output.step, view, site_now)
        is_keeping_place = step is not output.step
        self.waits_unseeing = False
        if self._people is not None:
            step = self._people.limit(step, view, self.world)
            if step.wait is OBSTACLE and self._people.is_cause(view):
                step = step.waiting(PERSON)
        if view.ranges is not None:
            wish, step = step, stop_before_obstacles(step, view.ranges, self._body)
            if step.wait is OBSTACLE:
                in_view = replace(view.ranges, remembered=None)
                seen = stop_before_obstacles(wish, in_view, self._body)
                self.waits_unseeing = seen.wait is not OBSTACLE
        self.wait = self._stated_wait(output.step if is_keeping_place else step, view, site_now)
        if step.command != STANDING:
            self.pose_check.commanded_at = site_now
        if step is output.step:
            return output
        return replace(output, step=step, is_keeping_place=is_keeping_place)

    def _stated_wait(self, step: SkillStep, view: BodyView, now: float) -> Wait | None:
        """The cause that the stages have given. A queue for a zone explains a lack of floor."""
        is_idle = self.execution is None and self._return.walk is None
        if is_idle or (self._access.is_riding and step.wait is None):
            self._standstill.cause = None
            return None
        cause = self.guard.cause if self.guard is not None else None
        cause = self._gate.queue or cause or (OBSTACLE if self._is_hindered else None)
        people = self._people
        hindrance = PERSON if people is not None and people.is_cause(view) else OBSTACLE
        if cause is OBSTACLE or (cause is None and people is not None and people.is_slowed):
            cause = hindrance
        wait = self._standstill.update(step, cause, view.pose, now, hindrance)
        if wait is None or wait.kind is WaitKind.FLOOR:
            return self._gate.queue or wait
        return wait

    def _keep_place(self, step: SkillStep, view: BodyView, now: float) -> SkillStep:
        """Add a correction to a step that lets the body stand."""
        is_seated = view.is_sitting or step.sit
        is_lost = view.is_localising or self.pose_check.problem or view.sensed_age_s > FRESH_S
        if not self.keeps_place or view.is_fallen or view.fault or is_seated or is_lost:
            self._keeper.release()
            return step
        held = self.guard.held if self.guard is not None else None
        floor = held.line if held is not None and not held.is_wide else ()
        command = self._keeper.correct(step.command, view.pose, floor, now)
        if command is step.command or step.outcome is not None:
            return step
        return no_faster_than(replace(step, command=command), self._max_speed)

    def _advance(self, view: BodyView, now: float, site_now: float) -> Output:
        """Step the attempt, if there is one, within the rules of the site and the floor."""
        execution, cleared = self.execution, self._authority.cleared(now)
        here, permit = view.pose, self._authority.floor
        lag_s = self._work_clock.lag_s(now, site_now)
        work_now = now - lag_s
        if lag_s and permit is not None:  # The permit must lapse at the same moment.
            permit = structs.replace(permit, until=permit.until - lag_s)
        if level := self._access.arrival():
            here = Pose2D(here.x, here.y, here.yaw, level)
        if self._access or self._access.status.alert:
            self._access.heed(permit, here, work_now)
            self._access.check_radio(permit.offline if permit is not None else None, here, now)
        self._rules.heed(self._authority.conditions, here, site_now)
        if (people := self._people) is not None:
            people.see(view, site_now, cleared.people_go_first)
        guard = self.guard if math.isfinite(view.sensed_age_s + here.x + here.y) else None
        if guard is not None:
            view = replace(view, pose=here) if level else view
            guard.begin_step(permit, view, work_now)
            if people is not None:
                guard.heed_people(people.standing, people.stood_s, people.wait_at, view.top_speed)
            self._update_retreat(guard, view, cleared, now)
        is_retreating = self.guard is not None and self.guard.retreat.is_on
        if execution is not None:
            execution.must_suspend = not is_in_place(is_retreating, self._return.displacement)
        if guard is not None and is_retreating:
            step = self._retreat(guard, view, cleared, now, site_now)
            return self._output(guard.limit_retreat(step, view, work_now), level)
        is_awaited = execution is not None or cleared.must_return
        walk = self._return.prepare(is_awaited and self.keeps_place)
        if (execution := execution or walk) is None:
            if people is not None:
                people.plan(IDLE, view, self._gate.spots)
            if math.isfinite(view.sensed_age_s):
                self._gate.stand(here, cleared)
                self._obstacles.update(here, None, site_now)
                self._use_building(IDLE, here, cleared.zone, site_now)
            if guard is not None:
                zones = (cleared.zone, self._gate.whereabouts.zone)
                step = guard.steer(IDLE, view, zones, work_now)
                guard.limit(step, view, None, '', zones, work_now)
            return Output(self._keep_load(IDLE, view), None, self._access.needs, level)
        standstill = self._authority.standstill
        is_paused = standstill is not None
        view = replace(
            view,
            pose=here,
            wait_at=self._gate.wait_at or (people.wait_at if people is not None else None),
            conditions=self._rules.for_skill(execution.task_id),
            is_held=is_paused
            or self._access.is_held
            or (guard is not None and guard.holds_skill)
            or (people is not None and people.holds_skill),
            is_led=guard is not None and guard.is_led,
            is_goal_taken=guard is not None and guard.is_beside,
            piloting=self._piloting,
            shut_doors=self._access.shut(here.level) if self._access else frozenset(),
            top_speed=min(view.top_speed, self._max_speed),
            handed_over=self._loads.tracker.handed_over(execution),
            loads=self._loads.tracker.owed_by(execution, view),
            radius_m=self._body.radius_m,
            patience_s=self._authority.recovery.obstacle.fail_s,
            carrying=guard.load.carrying if guard is not None else Carrying.UNMANAGED,
        )
        step = IDLE if execution is walk else self._step_attempt(execution, view, now)
        if walk is not None and step.outcome is None:
            step = self._return.step(step, view, now, self.pose_check.problem)
        step = self._rules.judge(self._access.lead_out(step, view), execution, here)
        if people is not None:
            spots = None if self._gate.wait_at else self._gate.spots
            step = people.plan(step, view, spots, execution.spec.duration_s)
        if standstill is not None and (step.path or step.command != STANDING):
            step = replace(step, command=STANDING, path=(), stops=()).waiting(standstill)
        if standstill is not None and step.load is not None:
            step = replace(step, load=replace(step.load, speed=0.0))
        if guard is not None:
            step = guard.steer(step, view, (cleared.zone, self._gate.whereabouts.zone), work_now)
            step = no_faster_than(step, guard.retreat.speed)
            if self._rules.book.without_radio and not self._access.is_riding:
                guard.retreat.look_ahead(step, here.level, self._rules.book, bool(cleared.zone))
        if (walk or execution).is_suspended:
            step = replace(step, command=STANDING)
        step = self._obey_site(step, view, cleared, site_now)
        if guard is not None:
            zones = (cleared.zone, self._gate.whereabouts.zone)
            step = guard.limit(step, view, execution.spec, execution.task_id, zones, work_now)
        self._obstacles.update(here, step.obstacle, site_now)
        return self._output(step, level)

    def _output(self, step: SkillStep, level: str) -> Output:
        execution = self.execution
        if step.outcome is not None:
            self.execution = self.dead_man = None
            self._return.cancel()
            step = replace(step, command=STANDING, joints=None)
        return Output(step, execution, self._access.needs, level)

    def _update_retreat(
        self, guard: FloorGuard, view: BodyView, cleared: ClearZone, now: float
    ) -> None:
        """Two robots with one load cannot agree on a walk back, so they stay."""
        assert guard.held is not None
        permit, execution = self._authority.floor, self.execution
        offline = permit.offline if permit is not None and not guard.load.is_stated else None
        if not (self.keeps_place and self._authority.standstill is None):
            offline = offline if offline is not None and offline.is_crossing else None
        if offline is not None and now < offline.contact_at + LAPSE_S:
            self._leased_zone = cleared.zone
        is_busy = execution is not None and not guard.is_waiting
        state, was_on = (is_busy, self._access.is_riding), guard.retreat.is_on
        guard.retreat.is_outranked = not (cleared.may_retreat or (offline and offline.is_crossing))
        guard.retreat.update(offline, guard.held, view, self._rules.book, *state, now)
        if guard.retreat.is_on and not was_on:
            self._return.leave(view.pose, is_between_steps=execution is None)

    def _retreat(
        self, guard: FloorGuard, view: BodyView, cleared: ClearZone, now: float, site_now: float
    ) -> SkillStep:
        """Steer back along the held floor. All that stops a walk for a task stops this one too."""
        assert guard.held is not None
        execution, line, authority = self.execution, guard.held.line, self._authority
        step = IDLE if execution is None else self._step_attempt(execution, view, now)
        is_blind = view.is_localising or view.silent_input or view.sensed_age_s > FRESH_S
        is_unfit = view.fault or view.is_sitting or self.pose_check.problem or not self.keeps_place
        is_barred = (
            guard.retreat.is_outranked
            or authority.standstill
            or authority.why_not(False, COORDINATOR_S, now)
        )
        is_working = execution is not None and execution.running
        path = tuple(Pose2D(at.real, at.imag, 0.0, view.pose.level) for at in line[1:] or line)
        step = replace(step, path=path, activity=RETREATING)
        if not (is_blind or is_unfit or is_barred or is_working or things_ahead(view, line)):
            speed = min(view.top_speed, guard.retreat.speed)
            step = replace(step, command=steer(view.pose, line, speed))
        return self._obey_site(step, view, ClearZone(self._leased_zone, cleared.order), site_now)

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

    def _obey_site(
        self, step: SkillStep, view: BodyView, cleared: ClearZone, now: float
    ) -> SkillStep:
        """Apply walls, collision monitoring, zones, doors, lifts and speed limits."""
        here, path, wish = view.pose, step.path, step.command
        route = self.guard.route() if self.guard and (self.zones or self._access) else ()
        if excess_m(self._body.radius_m):
            step = off_walls(step, here, floor_of(self.world, here.level), self._body)
        if self._piloting is not None:
            step = replace(step, command=self._piloting.pilot.screen(step.command))
        self._is_hindered = isinstance(wish, Hindered) or (
            math.hypot(step.command.vx, step.command.vy) < math.hypot(wish.vx, wish.vy) / 10
        )
        if route and self.zones.ahead((here, *route), math.inf)[0]:
            step = replace(step, path=(*route, *path))
        step = self._pass_gate(step, view, cleared)
        if route and self._access and not self._access.is_in_lift(here):
            step = replace(step, path=(*route, *path))
        if self.dead_man is not None:
            step = replace(step, path=path_for_doors(here, step.command))
        step = self._keep_load(self._use_building(step, here, cleared.zone, now), view)
        if self._limited_roadmap is not None:
            step = within_speed_limit(step, here, self._limited_roadmap)
        step = self._rules.limit(no_faster_than(step, self._max_speed), here)
        return step if step.path is path else replace(step, path=path)

    def _pass_gate(self, step: SkillStep, view: BodyView, cleared: ClearZone) -> SkillStep:
        """A pair with a load uses a zone as one body, in its leader's name."""
        load = self.guard.load if self.guard is not None else None
        if load is not None and load.is_towed:
            self._gate.follow(cleared)
            return step
        step = self._gate.let(step, view.pose, cleared, view, self._access.is_held)
        if load is not None and load.leads and (follower := load.other_end(view)) is not None:
            self._gate.keep_for(follower, view.pose, cleared)
        return step

    def _use_building(self, step: SkillStep, here: Pose2D, zone: str, now: float) -> SkillStep:
        table = self._authority.recovery
        return self._access.let(step, here, zone, now, table) if self._access else step

    def _keep_load(self, step: SkillStep, view: BodyView) -> SkillStep:
        is_in_lift = view.is_holding and self._access.is_in_lift(view.pose)
        if view.is_holding:
            view = replace(view, conditions=self._authority.conditions)
        is_paused = self._authority.standstill is not None
        return self._loads.let(step, view, self.execution, is_in_lift, is_paused)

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


def refusal(error: ConfigurationError | NotHereError) -> SkillStep:
    """The last step of an attempt that could not begin."""
    trouble = error.trouble if isinstance(error, NotHereError) else Trouble.NOT_POSSIBLE
    return SkillStep(outcome=Outcome.TASK_FAILED, detail=str(error), trouble=trouble)
