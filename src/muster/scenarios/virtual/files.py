# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The world files and results that simulated robots keep, and copy from each other."""

from __future__ import annotations

import tempfile
from collections import defaultdict
from collections.abc import Mapping
from pathlib import Path

from msgspec.structs import replace

from muster.core.hierarchy.host import Host
from muster.core.model_versions import ModelFile
from muster.core.transfer.messages import describe_bytes
from muster.core.types import RobotId
from muster.runtime.files.scenario_file import Stage
from muster.runtime.files.text_file import decode
from muster.runtime.files.world_file import World
from muster.runtime.site_listing import SiteListing, site_listing
from muster.simulation.simulated_run import SimulatedRun
from muster.sites.versions import prepare_version, read_version

CLIENT = ''
"""Among the holders of a file, the client that serves it."""


class VirtualFiles:
    """A copy takes one call of `exchange`, and needs a holder whose process runs."""

    def __init__(self, run: SimulatedRun, stage: Stage) -> None:
        self.contents: dict[str, bytes] = {}
        self.holders: defaultdict[str, set[RobotId]] = defaultdict(set)
        """Both are by hash."""
        self._run = run
        self._stage = stage
        self._copy: tuple[World, World] | None = None
        self._first = self.add(*stage.site_file(), *run.robots)
        self._worlds = run.worlds
        self._worlds[self._first.sha256] = stage.world

    def add(self, name: str, data: bytes, *holders: RobotId) -> ModelFile:
        file = describe_bytes(name, data)[0]
        self.contents[file.sha256] = data
        self.holders[file.sha256].update(holders)
        return file

    def listing(self, file: ModelFile | None) -> SiteListing:
        """Of a version of the site; None is the first."""
        file = file or self._first
        text, world = decode(self.contents[file.sha256], file.name), self._worlds[file.sha256]
        return site_listing(self._stage.team, world, file.name, file.sha256, text)

    def exchange(self, hosts: Mapping[RobotId, Host]) -> None:
        """Bring each running robot the files that it needs."""
        for name, host in hosts.items():
            sites = host.needed_sites(self._run.robots[name].now().steady)
            for file in (*sites, *host.needed_results()):
                if self.holders[file.sha256] & {CLIENT, *hosts}:
                    self.holders[file.sha256].add(name)
                    if file in sites:
                        self._read_site(name, file)

    def _read_site(self, robot: RobotId, file: ModelFile) -> None:
        stage = self._stage
        if (known := self._worlds.get(file.sha256)) is not None:  # Robots share its floor graph.
            site = prepare_version(stage.team, stage.world, robot, file, known)
        else:
            with tempfile.TemporaryDirectory() as folder:
                path = Path(folder, 'world.yaml')
                path.write_bytes(self.contents[file.sha256])
                site = read_version(stage.team, stage.world, robot, file, path)
        if isinstance(world := site.world, World):
            self._worlds[file.sha256] = world
            if (world.one_way, world.places) != (stage.world.one_way, stage.world.places):
                self._run.traffic.routes = None  # this checker knows only the first version
            self._run.terrain.parcels.places |= {x: world.pose_of(x) for x in world.places}
            site = replace(site, world=self._with_spare_parcels(world))
        self._run.robots[robot].prepared(site)

    def _with_spare_parcels(self, world: World) -> World:
        """All robots get the same copy, so that they share what is derived from it."""
        spare = self._run.terrain.world.parcels[len(self._stage.world.parcels) :]
        if self._copy is None or self._copy[0] is not world:
            anywhere = {'place': next(iter(world.places))}
            parcels = world.parcels + tuple(one.model_copy(update=anywhere) for one in spare)
            self._copy = world, world.model_copy(update={'parcels': parcels})
        return self._copy[1]
