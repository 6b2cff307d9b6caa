# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads versions of the site for a robot, and publishes the listing of the one in use."""

from __future__ import annotations

from pathlib import Path

import msgspec
from rclpy.node import Node
from std_msgs.msg import String

from muster.core.coordinator.base.sites import SitePrepared
from muster.core.model_versions import ModelFile
from muster.core.transfer.messages import describe_bytes
from muster.core.types import RobotId
from muster.execution.authority import Authority
from muster.ros.base import names, qos
from muster.runtime.files.team_file import Team
from muster.runtime.files.text_file import decode
from muster.runtime.files.world_file import World
from muster.runtime.site_listing import site_listing


class SitePublisher:
    """`world` and `own_site`, the name and content of its file, are those of the robot's start."""

    def __init__(
        self,
        node: Node,
        team: Team,
        world: World,
        robot: RobotId,
        own_site: tuple[str, bytes],
        authority: Authority,
    ) -> None:
        self._team, self._world, self._robot, self._authority = team, world, robot, authority
        self._publisher = node.create_publisher(String, names.SITE, qos.STATE)
        self._published: SitePrepared | None = None
        listing = self._listing(world, describe_bytes(*own_site)[0], own_site[1])
        self._publisher.publish(String(data=listing))

    def read(self, file: ModelFile, path: Path) -> SitePrepared:
        """Build a version from its stored file. It takes a while, so call it on another thread."""
        from muster.sites.versions import read_version

        try:
            site = read_version(self._team, self._world, self._robot, file, path)
            if not isinstance(site.world, World):
                return site
            listing = self._listing(site.world, file, path.read_bytes())
        except Exception as error:  # a file must not end one robot after another
            return SitePrepared(file, flaw=f'{file.name} cannot be used: {error!r}')
        return msgspec.structs.replace(site, listing=listing)

    def follow(self) -> None:
        """Publish the listing if the robot has switched to another version."""
        switch = self._authority.site
        if switch is not None and switch.site is not self._published:
            self._published = switch.site
            qos.try_publish(self._publisher, String(data=switch.site.listing))

    def _listing(self, world: World, file: ModelFile, data: bytes) -> str:
        text = decode(data, file.name)
        listing = site_listing(self._team, world, file.name, file.sha256, text)
        return msgspec.json.encode(listing).decode()
