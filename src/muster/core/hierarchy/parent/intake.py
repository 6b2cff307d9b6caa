# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The configurations by which a team of several squads checks requests."""

from __future__ import annotations

import dataclasses
from collections.abc import Container, Mapping, Sequence

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.types import (
    Duty,
    GroupId,
    RobotId,
    RobotProfile,
)


def as_they_are(
    squads: Sequence[CoordinatorConfig],
    crews: Mapping[GroupId, Mapping[RobotId, RobotProfile]],
    duty: Duty = Duty(),
) -> tuple[CoordinatorConfig, ...]:
    """Squads with the robots that belong to them now, and without those that are no more.

    Parameters
    ----------
    squads : by the team file, which counts for those of which nothing else is known yet.
    """
    present = []
    for config in squads:
        crew = crews.get(config.profile.squad, without(config.founders, duty.leaving | duty.left))
        if crew == config.founders:
            present.append(config)
        elif crew:
            present.append(_with_crew(config, crew))
    known = {config.profile.squad for config in squads}
    present += (
        _with_crew(squads[0], crew) for one, crew in crews.items() if one not in known and crew
    )
    return tuple(present or squads)


def without(
    crew: Mapping[RobotId, RobotProfile], gone: Container[RobotId]
) -> dict[RobotId, RobotProfile]:
    """A squad's robots, except some."""
    return {robot: has for robot, has in crew.items() if robot not in gone}


def _with_crew(
    config: CoordinatorConfig, crew: Mapping[RobotId, RobotProfile]
) -> CoordinatorConfig:
    return dataclasses.replace(config, me=next(iter(crew)), founders=crew)
