# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The jobs that go straight to simulated robots, and need no leader."""

from __future__ import annotations

import math
import secrets
from collections.abc import Callable, Sequence

from msgspec.structs import replace

from muster.client.errors import NoTeamError, NotFoundError, RefusedError
from muster.client.jobs.link import FIND_S, Job, Result
from muster.client.transport import CameraPicture, DriveCommand, DriveState, StopReport
from muster.client.unconfirmed import braking_text, unconfirmed_text
from muster.core.coordinator.radio.own_crossing import motion_bounds
from muster.core.ledger.help_requests import no_request_for_help
from muster.core.stops.requests import COMMIT_S, FOR_ALL, still_stopped_in
from muster.core.types import RobotId, Stop, person_of
from muster.execution import locating
from muster.execution.executor import SkillExecutor
from muster.execution.pilot import STANDING
from muster.execution.safeguards import operator_commands as rules
from muster.execution.values import Twist2D
from muster.runtime.brake import stop_records
from muster.scenarios.virtual.link import VirtualLink
from muster.simulation.bodies.kinematic import KinematicBody
from muster.simulation.bodies.sensors import grey_picture

BRAKE_S = GET_UP_S = 2.0
"""[s] within which a robot answers a stop, and in which it gets up."""


def estop(
    link: VirtualLink, robots: Sequence[RobotId], is_stopped: bool, by: str
) -> Job[StopReport]:
    """Stop or release robots and commanded vehicles; all, if none is named."""
    run, hosts = link.run, link.observer.hosts
    if not (hosts or robots):
        raise NoTeamError('no robot was found; robots that are there may still move')
    fleet, config = run.fleet.vehicles if run.fleet else {}, next(iter(run.robots.values())).config
    vehicles = {name: one for name, one in fleet.items() if config.vehicles[name].is_commanded}
    bodies = {k: x.body for k, x in run.robots.items() if isinstance(x.body, KinematicBody)}
    members = {one.robot for one in link.observer.team.robots} if link.observer.team else bodies
    asked = sorted({*robots} or {*hosts, *vehicles, *(bodies.keys() & members)})
    link.estops += 1
    request_id = f'{by}/{link.estops:032x}{"" if robots else FOR_ALL}'
    began = link.monotonic()
    answers: dict[RobotId, str] = {}

    def repeat() -> None:
        for name in sorted(link.observer.hosts.keys() - answers.keys()):
            age_s = link.monotonic() - began
            answer = run.robots[name].hear_estop(request_id, robots, is_stopped, age_s)
            if answer is not None:
                answers[name] = answer

    def held_by_name() -> set[RobotId]:
        """Those that a release of all leaves stopped, such as a vehicle that has strayed."""
        if robots or is_stopped:
            return set()
        held = {name for name, record in run.ledger.vehicles.items() if record.stop_reason}
        for name, host in link.observer.hosts.items():
            named = still_stopped_in(host.stops.remark(request_id, robots))
            held.update(one for one in named if one == name or one not in link.observer.hosts)
        return held

    def was_stopped(name: RobotId) -> bool:
        record = run.ledger.vehicles.get(name)
        is_known = any(host.stops.known.holds(name) for host in hosts.values())
        return is_known or (record is not None and record.is_stopped)

    told = [x for x in asked if x in vehicles and (robots or is_stopped or was_stopped(x))]
    repeat()
    for name in sorted({*told} - held_by_name()):
        run.stop_vehicle(name, is_stopped)
        if recorder := run.leader:
            at = link.observer.time_of(recorder)
            for effect in stop_records(name, request_id, at, not is_stopped, False):
                link.publish(recorder, effect)

    def is_done(name: RobotId) -> bool:
        if name in vehicles and name in held_by_name():
            return True
        if name in vehicles:
            record = run.ledger.vehicles.get(name)
            return vehicles[name].is_paused if is_stopped else not (record and record.is_stopped)
        is_braking = is_stopped and name in bodies and bodies[name].legs.velocity != STANDING
        return name in answers and not is_braking

    def is_answered() -> bool:
        repeat()
        return all(map(is_done, asked))

    def is_committed() -> bool:
        return any(x.stops.is_committed(request_id, robots) for x in link.observer.hosts.values())

    if (yield from link.until(is_answered, BRAKE_S)) and is_stopped and not is_committed():
        yield from link.until(is_committed, COMMIT_S)
    silent = tuple(name for name in asked if not is_done(name))
    braking = tuple(name for name in silent if name in answers)
    unheard = [name for name in silent if name not in answers]
    refused = {name: answers[name] for name in asked if answers.get(name)}
    held = tuple(sorted(held_by_name()))
    committed = is_committed() if is_stopped else None
    keepers = filter(None, (host.top_replica() for host in link.observer.hosts.values()))
    newest = max(keepers, key=lambda one: one.applied_index, default=None)
    bounds = motion_bounds(newest.ledger) if newest is not None and is_stopped else {}
    return StopReport(
        done=tuple(name for name in asked if name not in (*silent, *refused, *held)),
        refused=refused,
        silent=silent,
        troubles=(
            *(unconfirmed_text(name, bounds.get(name), committed) for name in unheard),
            *map(braking_text, braking),
            *(f'{name}: {reason}' for name, reason in refused.items()),
        ),
        is_committed=committed,
        still_stopped=held,
        without_radio={name: bounds[name] for name in unheard if name in bounds},
        braking=braking,
    )


def locate(
    link: VirtualLink, robot: RobotId, stop: Stop | None, yaw: float | None, by: str
) -> Job[str]:
    """The robot believes the operator, also about a wrong pose on its own level."""

    def act(body: KinematicBody, executor: SkillExecutor) -> str:
        assert body.controller is not None
        if stop is None:
            locating.allow_confirming(body.controller.senses)
        else:
            heading = yaw if yaw is not None else math.nan if stop.place else stop.pose.yaw
            given = replace(stop.pose, yaw=heading)
            pose = rules.stated_pose(executor.world, stop.place, given, body.pose.level)
            locating.allow_locating(body.controller.senses, executor)
            if pose.level != body.pose.level:
                raise rules.CommandRefusedError(f'it is on {body.pose.level}: move it first')
            body.locate(pose)
        report, answer = rules.located(robot, body.trust_pose(), by)
        link.run.on_located(robot)
        link.publish(robot, report)
        return f'{robot} {answer}'

    return _command(link, robot, act)


def get_up(link: VirtualLink, robot: RobotId, by: str) -> Job[str]:
    """Have a fallen robot stand up."""

    def act(body: KinematicBody, executor: SkillExecutor) -> str:
        link.publish(robot, rules.allow_get_up(robot, body.is_stopped, body.has_fallen, by))
        link.run.agenda.after(GET_UP_S, body.stand_up)
        return f'{robot} {rules.GETTING_UP}'

    return _command(link, robot, act)


def lift_limits(link: VirtualLink, robot: RobotId, by: str) -> Job[str]:
    """End the restrictions of a robot's silent sources."""

    def act(body: KinematicBody, executor: SkillExecutor) -> str:
        assert body.controller is not None
        report, answer = rules.lifted(robot, body.controller.senses.lift_limits(), by)
        body.limits_lifted_at = link.run.agenda.now
        link.publish(robot, report)
        return f'{robot} {answer}'

    return _command(link, robot, act)


def drive(link: VirtualLink, robot: RobotId, command: DriveCommand, by: str) -> Job[DriveState]:
    """Hand one command to the robot's dead-man control."""

    def act(body: KinematicBody, executor: SkillExecutor) -> DriveState:
        control = rules.allow_driving(executor.controls, person_of(f'{by}/'))
        wish, ticket = Twist2D(command.vx, command.vy, command.wz), secrets.token_hex(16)
        counts = control.command(wish, command.ticket, ticket, link.run.robots[robot].now().steady)
        return DriveState(ticket, counts, body.last.activity)

    if not (yield from _asks_for_help(link, robot)):
        raise RefusedError(no_request_for_help(robot))
    return (yield from _command(link, robot, act))


def picture(link: VirtualLink, robot: RobotId) -> Job[CameraPicture]:
    """A grey picture, because these bodies have no camera."""
    if not (yield from _asks_for_help(link, robot)):
        raise NotFoundError(no_request_for_help(robot))
    return CameraPicture('image/jpeg', grey_picture(), 0.0)


def _asks_for_help(link: VirtualLink, robot: RobotId) -> Job[bool]:
    return any(one.robot == robot for one in (yield from link.controls()).help)


def _command(
    link: VirtualLink, robot: RobotId, act: Callable[[KinematicBody, SkillExecutor], Result]
) -> Job[Result]:
    body = link.run.robots[robot].body if robot in link.run.robots else None
    if not isinstance(body, KinematicBody):
        raise RefusedError(f'{robot!r} is not the name of a robot: see `muster status`')
    if not (yield from link.until(lambda: robot in link.observer.hosts, FIND_S)):
        raise NoTeamError(f'{robot} was not found within {FIND_S:g} s: check that it runs')
    assert body.executor is not None
    try:
        return act(body, body.executor)
    except rules.CommandRefusedError as error:
        raise RefusedError(f'{robot}: {error}') from None
