# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The versions of the site that one robot has ready, and how its machines follow the ledger's.

The driver fetches the files that `SiteLibrary.needed` names, builds a configuration from each, and
steps `SitePrepared`. It begins when an operator asks for a check, so a robot usually has the next
version ready before the ledger names it, and switches in the step that applies that entry.

When the site changes, each robot acts by its situation:

- At work, away from the change: Goes on with its attempt.
- Its route comes within 0.5 m of a change, or its stop has moved: Stops, and sets down what it
  carries. The task is awarded again, and uses no retry.
- In a lift: Takes new zones, doors and lifts at the end of the ride.
- Away, new or restarted: Gets the file from a teammate, and stands until it has it. If that takes
  long, it raises `site_outdated`.
- Without a leader: Keeps the version that it last knew, also after a restart. It walks only if it
  senses its teammates.

Held floor is recorded as geometry, so robots do not touch even while they have different versions.
A new zone admits one robot at a time only once all robots have switched.
"""

from __future__ import annotations

import msgspec

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.ledger.ledger import Ledger
from muster.core.model_versions import ModelFile
from muster.core.site_versions import SiteHistory

ANNOUNCED_S = 120.0
"""[s] after an operator's last request for which a robot keeps that file ready."""
MOST_ANNOUNCED = 3
CHANGED = 'the site has changed on its route'
"""Why a body has stopped an attempt by itself."""


class SitePrepared(msgspec.Struct, frozen=True):
    """The robot has read a world file."""

    file: ModelFile
    config: CoordinatorConfig | None = None
    """The robot's configuration on that site; None if it cannot work there."""
    world: object = None
    """The site in the form that the body needs. The coordinator only passes it on."""
    flaw: str = ''
    """Why there is no configuration."""
    warnings: str = ''
    """What `muster check` would say about this team on that site, a line for each."""
    listing: str = ''
    """The site as the driver publishes it for programs."""
    routes: object = None
    """What the body's skills need of `world`, built in advance."""


class SiteLibrary:
    """It is shared by all machines of one robot."""

    def __init__(self) -> None:
        self.prepared: dict[str, SitePrepared] = {}
        """By the hash of the file."""
        self._announced: dict[ModelFile, float] = {}

    def announce(self, file: ModelFile, now: float) -> None:
        """Note that an operator has named a file in a request."""
        self._announced.pop(file, None)
        self._announced = dict([*self._announced.items(), (file, now)][-MOST_ANNOUNCED:])

    def needed(self, histories: list[SiteHistory | None], now: float) -> tuple[ModelFile, ...]:
        """Return the files to have ready, the most urgent first, and forget all others."""
        current = [one.current.file for one in histories if one is not None]
        recent = [file for file, at in self._announced.items() if now - at < ANNOUNCED_S]
        files = {file.sha256: file for file in (*current, *reversed(recent))}
        self.prepared = {key: one for key, one in self.prepared.items() if key in files}
        return tuple(files.values())

    def next_for(
        self, config: CoordinatorConfig, history: SiteHistory | None
    ) -> SitePrepared | None:
        """Return what the robot has of the newest version, if the configuration has another."""
        if history is None or history.current.number == config.site_version:
            return None
        return self.prepared.get(history.current.file.sha256)

    def switch(
        self, config: CoordinatorConfig, history: SiteHistory | None
    ) -> SitePrepared | None:
        """Bring a configuration up to the newest version. Returns that if it has changed."""
        site = self.next_for(config, history)
        if site is None or site.config is None or history is None:
            return None
        config.take_site(site.config, history)
        return site


def is_behind(config: CoordinatorConfig, ledger: Ledger) -> bool:
    """Whether the ledger has a version of the site that the configuration has not taken yet."""
    history = ledger.duty.sites
    return history is not None and history.current.number != config.site_version
