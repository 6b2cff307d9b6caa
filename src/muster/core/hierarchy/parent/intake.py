# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Which requests a team of several squads can honour.

What robots do together, they do in one squad: a coalition, tasks that set out at one moment. So
whatever is asked for must be within the means of one of the squads.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping, Sequence

from muster.core.allocation.config import SkillProfile
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.requests.amendment import reason_to_refuse_change
from muster.core.coordinator.requests.intake import reason_to_refuse
from muster.core.coordinator.requests.job_checks import schedule_flaws
from muster.core.coordinator.requests.lanes import reason_to_refuse_lane
from muster.core.hierarchy.base.together import Crews, task_that_needs
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.requests import no_such_robot
from muster.core.types import (
    Amend,
    GroupId,
    Instant,
    Leave,
    PauseRobot,
    Pin,
    Request,
    RobotId,
    RobotProfile,
    SetHome,
    SetLane,
    SetSchedule,
    StartRollout,
    Submit,
)


def as_they_are(
    squads: Sequence[CoordinatorConfig],
    crews: Mapping[GroupId, Mapping[RobotId, RobotProfile]],
) -> tuple[CoordinatorConfig, ...]:
    """Squads with the robots that belong to them now, and without those that are no more.

    Parameters
    ----------
    squads : by the team file, which counts for those of which nothing else is known yet.
    """
    present = []
    for config in squads:
        crew = crews.get(config.profile.squad, config.founders)
        if crew == config.founders:
            present.append(config)
        elif crew:
            present.append(_with_crew(config, crew))
    known = {config.profile.squad for config in squads}
    present += (
        _with_crew(squads[0], crew) for one, crew in crews.items() if one not in known and crew
    )
    return tuple(present)


def _with_crew(
    config: CoordinatorConfig, crew: Mapping[RobotId, RobotProfile]
) -> CoordinatorConfig:
    return dataclasses.replace(config, me=next(iter(crew)), founders=crew)


def reason_to_refuse_team(
    request: Request, squads: Sequence[CoordinatorConfig], ledger: Ledger, now: Instant
) -> str:
    """Why no squad of the team can do what is asked for; empty when one can."""
    match request:
        case Submit(spec=spec) | Amend(spec=spec):
            asked = Submit(request.request_id, spec)
            reason = _reason_of_all(asked, squads, ledger, now)
            if isinstance(request, Amend):
                crews = [config.founders for config in squads]
                reason = reason or reason_to_refuse_change(
                    request, ledger, squads[0].skills, crews
                )
            return reason
        case SetSchedule(schedule=schedule):
            flaw = next(schedule_flaws(schedule, squads[0], now.node), '')
            asked = Submit(request.request_id, schedule.spec)
            return flaw or _reason_of_all(asked, squads, ledger, Instant(now.steady, 0.0))
        case SetLane(a=a, b=b):
            return reason_to_refuse_lane(a, b, squads[0])
        case Pin(is_pinned=True):
            return _reason_not_to_pin(request, squads, ledger)
        case SetHome(robot=robot, is_home=True) | PauseRobot(robot=robot, is_paused=True):
            if not any(robot in squad.founders for squad in squads):
                return no_such_robot(robot)
        case StartRollout(plan=plan) if plan.canary:
            if not any(plan.canary in squad.founders for squad in squads):
                return no_such_robot(plan.canary)
        case Leave(robot=robot):
            return (
                f'robot: {robot} cannot be taken out of a team of several squads while that is at '
                'work; stop its process, and leave it out of the team file at the next start'
            )
    return ''


def _reason_not_to_pin(pin: Pin, squads: Sequence[CoordinatorConfig], ledger: Ledger) -> str:
    crews = {config.profile.squad: config.founders for config in squads}
    if pin.name not in crews and not any(pin.name in crew for crew in crews.values()):
        return f'there is no robot or squad {pin.name!r} in the team; `muster squads` lists them'
    if pin.squad and pin.name in crews:
        return f'{pin.name} is a squad: only robots can be told to which squad they belong'
    if pin.squad and pin.squad not in crews:
        return f'there is no squad {pin.squad!r}; the team has {", ".join(sorted(crews))}'
    return _reason_not_to_move(pin, crews, ledger, squads[0].skills) if pin.squad else ''


def _reason_not_to_move(
    pin: Pin, crews: Crews, ledger: Ledger, skills: Mapping[str, SkillProfile]
) -> str:
    """Work for several robots would wait for ever for one that has gone."""
    after = {
        squad: {robot: has for robot, has in crew.items() if robot != pin.name}
        for squad, crew in crews.items()
    }
    after[pin.squad] |= {
        robot: has for crew in crews.values() for robot, has in crew.items() if robot == pin.name
    }
    task = task_that_needs(crews, after, ledger, skills)
    return f'{task} takes robots that no squad would have without {pin.name}' if task else ''


def _reason_of_all(
    request: Submit, squads: Sequence[CoordinatorConfig], ledger: Ledger, now: Instant
) -> str:
    """The reasons of squads differ only in what their robots lack; then the fewest words tell of
    the squad that comes nearest."""
    reasons = {}
    for config in [one for one in squads if request.spec.robot in one.founders] or squads:
        reason = reason_to_refuse(request, config, ledger, (), now.node)
        if not reason:
            return ''
        reasons[config.profile.squad] = reason
    if len(set(reasons.values())) == 1:
        return next(iter(reasons.values()))
    squad = min(reasons, key=lambda one: (len(reasons[one]), one))
    return f'no squad can do it by itself, and squads do not mix; {squad}: {reasons[squad]}'
