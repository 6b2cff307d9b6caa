# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Builds what one robot needs from a version of its team's site."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

from muster.core.coordinator.base.sites import SitePrepared
from muster.core.model_versions import ModelFile
from muster.core.types import ConfigurationError, RobotId
from muster.runtime.configure import coordinator_config
from muster.runtime.files.team_file import Team, read_world_of
from muster.runtime.files.world_file import World
from muster.runtime.routes import Routes
from muster.sites.waiting_room import check_waiting_room

MOST_CHARACTERS = 4000
"""Of the reasons against a file. The ledger keeps a refusal's text."""


def read_version(
    team: Team, own: World, robot: RobotId, file: ModelFile, path: Path
) -> SitePrepared:
    """Read a stored world file. `own` is the world with which the robot was started."""
    try:
        world = read_world_of(team, path)
    except ConfigurationError as error:
        flaw = str(error).replace(str(path), file.name).replace(path.name, file.name)
        return SitePrepared(file, flaw=flaw[:MOST_CHARACTERS])
    return prepare_version(team, own, robot, file, world)


def prepare_version(
    team: Team, own: World, robot: RobotId, file: ModelFile, world: World
) -> SitePrepared:
    """Build the robot's configuration for a world, or say why it cannot work there."""
    if world.level_of('') != own.level_of('') or not own.levels.keys() <= world.levels.keys():
        flaw = (
            f'levels: the robots were started with {", ".join(own.levels) or "none"}; levels can '
            'be added after the first one, but other changes need a restart with the new file'
        )
        return SitePrepared(file, flaw=flaw)
    # Homes may have been renamed. The coordinator finds them by the ledger's former names.
    robots = tuple(one.model_copy(update={'home': ''}) for one in team.robots)
    try:
        config = coordinator_config(team.model_copy(update={'robots': robots}), world, robot)
    except ConfigurationError as error:
        return SitePrepared(file, flaw=str(error)[:MOST_CHARACTERS])
    roadmap = config.roadmap
    if config.home is not None and not roadmap.is_reachable(config.home):
        config = replace(config, home=None)
    starts = {name: roadmap.on_level(at) for name, at in config.starts.items()}
    starts = {name: at for name, at in starts.items() if roadmap.is_reachable(at)}
    findings = check_waiting_room(world, team.body_of(), starts)
    warnings = '\n'.join(finding.message for finding in findings)[:MOST_CHARACTERS]
    return SitePrepared(file, config, world, warnings=warnings, routes=Routes.build(world))
