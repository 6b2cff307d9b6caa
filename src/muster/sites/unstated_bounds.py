# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the facts about a real robot that its files leave out, and that muster must not guess."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping
from contextlib import suppress
from pathlib import Path

from muster.core.health.handicaps import Handicap
from muster.core.site.sizes import RADIUS
from muster.core.types import ConfigurationError
from muster.execution.policy_link import Range
from muster.models.serving.ladder_file import LadderFile
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import SHIPPED_MODELS, People, RobotEntry, Team
from muster.runtime.files.world_file import World
from muster.runtime.files.yaml_file import read_yaml
from muster.runtime.separation import keeps_separation
from muster.sites.people_checks import finds_people

TRIAL_SPEED = 0.5
"""Share of its speed at which a body without stated bounds may be tried on one computer. It then
brakes in a quarter of the distance."""


def unstated_body(team: Team, robot: RobotEntry, world: World, folder: Path) -> Handicap:
    """How a real robot is restricted until it is told its bounds, with the remedy.

    The defaults under `body` are those of the shipped models, so they count only for a robot that
    names one. A camera has its own view; that of a driver of `people` must be stated.
    """
    stated, people = team.body.model_fields_set, team.people or People()
    is_shipped = robot.model in SHIPPED_MODELS
    has_defaults = is_shipped and 'model' in robot.model_fields_set
    has_radius = 'radius_m' in stated or RADIUS in robot.amounts
    needs_driver = 'people' in robot.sensors or (
        keeps_separation(people.config().distance_m, world)
        and not any(finds_people(name, folder) for name in team.ladders_of(robot))
    )
    lacks = {
        'body.radius_m': not (has_defaults or has_radius),
        'body.deceleration': not (has_defaults or 'deceleration' in stated),
        'people.view_deg': needs_driver and 'view_deg' not in people.model_fields_set,
    }
    if not (keys := [key for key, is_lacking in lacks.items() if is_lacking]):
        return Handicap()
    may_name_model = is_shipped and not has_defaults and keys[0].startswith('body')
    reason = f'muster does not guess a real robot: state {" and ".join(keys)} in the team file' + (
        f', or name its model if that is {" or ".join(SHIPPED_MODELS)}' * may_name_model
    )
    return Handicap(TRIAL_SPEED * (team.network == 'localhost'), reason=reason)


def policy_bounds(team: Team, robot: RobotEntry, folder: Path) -> dict[str, Range]:
    """The range of the actions of each policy that a robot is capable of, by task kind.

    The robot's own ladder files come first, and then those of teammates, which may answer for it.
    A policy whose ladder is in none of them is unbounded.
    """
    policies = {
        kind: skill.policy
        for kind, skill in team.skills.items()
        if skill.policy is not None and {*skill.requires} <= {*robot.capabilities}
    }
    names = (name for one in (robot, *team.robots) for name in team.ladders_of(one))
    files: dict[str, LadderFile] = {}
    for name in dict.fromkeys(names) if policies else ():
        with suppress(ConfigurationError):  # The robot and `muster check` report that themselves.
            file = read_yaml(find_config(name, 'ladders', folder), LadderFile)
            files.setdefault(file.ladder, file)
    return {
        kind: files[one.ladder].range_of(one.actions_output)
        if one.ladder in files
        else (-math.inf, math.inf)
        for kind, one in policies.items()
    }


def unbounded_policies(bounds: Mapping[str, Range]) -> Iterator[str]:
    """A mistake for each policy that could command any position."""
    for kind in (kind for kind, one in bounds.items() if not all(map(math.isfinite, one))):
        yield (
            f'skills.{kind}.policy: nothing bounds its actions; list the file of its ladder under '
            '`ladders`, and give that file the range of the joints, as in `least: {actions: -3}` '
            'and `most: {actions: 3}`'
        )
