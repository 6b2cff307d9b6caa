# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""From a team file to the configuration of one robot's coordinator."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path

from muster.core.allocation.config import AUCTION, AuctionConfig, MotionProfile, SkillProfile
from muster.core.allocation.custom import Cost
from muster.core.coordinator.base.config import CoordinatorConfig, HelpRules
from muster.core.floor.people import PeopleConfig
from muster.core.hierarchy.base.plan import UpperGroup, groups_above, plan_groups
from muster.core.loads import capacity_of
from muster.core.membership.config import MembershipConfig
from muster.core.progress.recovery import (
    DEFAULT_TABLE,
)
from muster.core.radio import RadioConfig
from muster.core.raft.config import RaftConfig
from muster.core.time_steps import DAY_S
from muster.core.types import ConfigurationError, GroupId, Pose2D, RobotId, RobotProfile
from muster.extensions.table import EXTENSIONS
from muster.runtime.allocators import require_allocator
from muster.runtime.costs import load_costs, with_granted
from muster.runtime.cron import next_cron
from muster.runtime.files.floor import floor_of
from muster.runtime.files.team_file import (
    Allocation,
    Coordination,
    Motion,
    RobotEntry,
    SkillEntry,
    Team,
)
from muster.runtime.files.world_file import DOCK, EVACUATION, PARKING, SEAT, WAYPOINT, World
from muster.runtime.separation import people_on
from muster.runtime.site_traffic import floor_graph_of, spots_of, walking_only_of


def coordinator_config(
    team: Team, world: World, robot: RobotId, contacts: Sequence[RobotId] = ()
) -> CoordinatorConfig:
    """The configuration of one robot or witness.

    Parameters
    ----------
    contacts : robots of a team at work that this one is to join. In one of a single squad the file
        need name no others.

    Raises
    ------
    ConfigurationError
        if the robot is not in the team, the time constants contradict each other, or a cost
        that the team names is not installed.
    """
    team.require_member(robot)
    entry = None if team.is_witness(robot) else team.robot(robot)
    if robot in contacts:
        raise ConfigurationError(f'--join is {robot!r}, the robot itself: name one of the others')
    times = team.coordination
    costs = load_costs(team.costs)
    profiles = _profiles(team, costs)
    return CoordinatorConfig(
        me=robot,
        team=team.team,
        founders={robot: profiles[robot]} if contacts else profiles,
        skills={kind: skill_profile(one, _most_loads(team)) for kind, one in team.skills.items()},
        roadmap=world.roadmap(),
        raft=RaftConfig(
            me=robot,
            voters=tuple(contacts) or team.member_names,
            heartbeat_s=times.heartbeat_s,
            election_min_s=times.election_min_s,
            election_max_s=times.election_max_s,
            clock_drift=times.clock_drift,
        ),
        membership=_membership(team),
        motion=_motion(team.motion),
        auction=_auction(times, team.allocation),
        docks=world.docks(),
        idle=times.idle,
        seats=tuple(name for name, one in world.places.items() if one.kind == SEAT),
        parking=tuple(name for name, one in world.places.items() if one.kind == PARKING),
        work_places=tuple(
            name
            for name, one in world.places.items()
            if one.kind not in (WAYPOINT, DOCK, SEAT, PARKING, EVACUATION)
        ),
        evacuation_places=tuple(
            tuple(world.pose_of(name) for name, one in world.places.items() if one.kind == kind)
            for kind in (EVACUATION, PARKING)
        ),
        own_areas=frozenset(world.areas),
        tools=team.tools,
        stations={name: one.config() for name, one in team.stations.items()},
        containers=team.containers,
        load_kinds={name: one.config() for name, one in team.load_kinds.items()},
        help=HelpRules(**team.help.model_dump()),
        recovery=DEFAULT_TABLE.changed(team.progress),
        radio=RadioConfig(
            times.work_wait_s, times.load_wait_s, times.retreat_m, times.dead_spot_m
        ),
        people=_people(team, world),
        next_cron=next_cron,
        zones=world.one_at_a_time(),
        levels=len(groups_above(robot, upper_groups(team))),
        costs=costs,
        home=_home(team, world, robot) if entry else None,
        obstacle_at=partial(_obstacle_at, world),
        request_memory_s=team.retention.request_days * DAY_S,
        most_open_tasks=team.retention.most_open_tasks,
        archive_s=team.retention.archive_days * DAY_S,
        learning=team.learning,
        trains=team.trains,
        robot_kind=Path(entry.model).stem if entry else '',
        floor=floor_graph_of(world, team.body_of(), _people(team, world)),
        own_body=team.body_of(entry),
        max_speed=entry.max_speed if entry else None,
        spots=spots_of(world),
        starts={one.name: team.start_pose(one.name) for one in team.robots},
        home_places={one.name: one.home for one in team.robots if one.home},
        vehicles={one.name: one.config() for one in team.vehicles},
        walking_only=walking_only_of(world) if team.vehicles else frozenset(),
        bends=world.bends(),
        site_digests=world.digests(),
        extensions=EXTENSIONS,
    )


def _people(team: Team, world: World) -> PeopleConfig | None:
    stated = team.people.config() if team.people else None
    return people_on(world, stated)


def upper_groups(team: Team, newcomer: RobotId = '') -> tuple[UpperGroup, ...]:
    """The groups above the squads of a team; none where there is one squad.

    Parameters
    ----------
    newcomer : a robot that joins a team at work, whose seats were given out without it.
    """
    squads: dict[GroupId, tuple[RobotId, ...]] = {}
    for name, squad in team.member_squads().items():
        squads[squad] = (*squads.get(squad, ()), name)
    times = _membership(team)
    between = team.between_squads
    of_units = replace(
        times,
        report_s=between.report_s,
        detection_s=between.detection_s,
        lease_s=between.lease_s,
        dissolve_after_s=between.dissolve_after_s,
    )
    sizes = between.sizes
    return plan_groups(team.team, squads, times, of_units, between.most_squads, newcomer, sizes)


def team_capabilities(team: Team) -> dict[RobotId, tuple[str, ...]]:
    """What each robot is capable of, with what the team's own costs grant it; ConfigurationError
    when one of these is not installed."""
    return _with_granted(team, load_costs(team.costs))


def _obstacle_at(world: World, pose: Pose2D) -> str:
    return floor_of(world, world.level_of(pose.level)).obstacle_at(pose, world.room_m)


def _home(team: Team, world: World, robot: RobotId) -> Pose2D | None:
    """Where a robot waits when it is sent home. One that starts where others must pass stays where
    it is, unless the team names another place."""
    name = team.robot(robot).home
    if name:
        return world.pose_of(name)
    start = team.start_pose(robot)
    is_in_aisle = spots_of(world).is_in_aisle(start)
    return None if is_in_aisle or world.one_at_a_time().at(start) else start


def _profiles(team: Team, costs: Mapping[str, Cost]) -> dict[RobotId, RobotProfile]:
    capabilities = _with_granted(team, costs)
    squads = team.member_squads()
    return {
        entry.name: RobotProfile(
            squad=entry.squad,
            capabilities=capabilities[entry.name],
            quantities=entry.amounts,
            motion=_own_motion(team, entry),
        )
        for entry in team.robots
    } | {one.name: RobotProfile(squad=squads[one.name], is_witness=True) for one in team.witnesses}


def _own_motion(team: Team, robot: RobotEntry) -> dict[str, float]:
    """The numbers in which a robot differs from the team, also because of its speed limit."""
    motion, own = team.motion_of(robot), {name: float(x) for name, x in robot.own_motion.items()}
    if own and (motion.swap_s or team.motion.swap_s):
        own['charge_w'] = motion.dock_w
    return own | ({'speed': motion.speed} if robot.max_speed is not None else {})


def _with_granted(team: Team, costs: Mapping[str, Cost]) -> dict[RobotId, tuple[str, ...]]:
    capabilities = {entry.name: entry.capabilities for entry in team.robots}
    return with_granted(capabilities, _quantities(team), costs)


def _quantities(team: Team) -> dict[RobotId, dict[str, float]]:
    return {entry.name: entry.quantities for entry in team.robots}


def _membership(team: Team) -> MembershipConfig:
    times = team.coordination
    return MembershipConfig(
        report_s=times.report_s,
        detection_s=times.detection_s,
        lease_s=times.lease_s,
        clock_drift=times.clock_drift,
        grace_s=times.lease_grace_s,
        stopping_s=team.stopping_s,
        seat_patience_s=times.seat_patience_s,
        voters=times.voters,
    )


def _auction(times: Coordination, allocation: Allocation) -> AuctionConfig:
    require_allocator(allocation.allocator)
    return AuctionConfig(
        bid_timeout_s=times.bid_timeout_s,
        schedule_capacity=times.schedule_capacity,
        weight_sum=allocation.weight_sum,
        weight_max=allocation.weight_max,
        weight_latency=allocation.weight_latency,
        duration_quantile=allocation.duration_quantile,
        stability_s=allocation.stability_s,
        trade_budget_s=allocation.trade_budget_s if allocation.allocator == AUCTION else 0.0,
        allocator=allocation.allocator,
        allocator_timeout_s=allocation.allocator_timeout_s,
        aging_s=allocation.aging_s,
        promote_after_s=allocation.promote_after_s,
    )


def _motion(motion: Motion) -> MotionProfile:
    return MotionProfile(**motion.model_dump(exclude={'charge_w'}), charge_w=motion.dock_w)


def _most_loads(team: Team) -> int:
    return max((capacity_of(robot.quantities) for robot in team.robots), default=1)


def skill_profile(entry: SkillEntry, most_loads: int = 1) -> SkillProfile:
    """What tasks of one kind ask of any robot."""
    fewest, most = entry.stops
    return SkillProfile(
        requires=entry.requires,
        min_stops=fewest,
        max_stops=most,
        duration_s=entry.duration_s,
        power_w=entry.power_w,
        needs=entry.needs,
        tools=entry.tools,
        interruptible=entry.interruptible,
        most_loads=most_loads,
    )
