# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Follows the incidents of a team."""

from __future__ import annotations

from collections.abc import Sequence

from muster.client.incidents import Incident, incidents_of
from muster.client.jobs.link import Job, Link
from muster.core.types import MusterError
from muster.runtime.site_listing import PlaceRecord, SiteListing


class IncidentWatch:
    """Follows the incidents without ever waiting. It fetches the places when it needs them."""

    def __init__(self) -> None:
        self._places: Sequence[PlaceRecord] = ()
        self._version: object = None
        self._fetching: Job[SiteListing] | None = None

    def look(self, link: Link) -> tuple[Incident, ...]:
        """Call it on the link's thread."""
        sites = link.observer.controls.sites
        try:
            if self._fetching is not None:
                next(self._fetching)
        except StopIteration as end:
            self._places, self._fetching = end.value.places, None
        except MusterError:
            self._version = self._fetching = None
        found = incidents_of(link.observer, self._places)
        version = link, sites.current if sites else None
        if found and link.observer.is_led and version != self._version:
            self._version, self._fetching = version, link.site()
        return found
