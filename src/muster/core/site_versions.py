# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The versions of a team's world file, as the ledger records them. The files travel beside it."""

from __future__ import annotations

from collections.abc import Collection, Mapping

import msgspec

from muster.core.model_versions import ModelFile

MOST_VERSIONS = 20
"""The ledger lists the first version and the newest ones, so many in all."""
MOST_FORMER_NAMES = 1000


class SiteVersion(msgspec.Struct, frozen=True):
    """One world file that the team has worked with."""

    number: int
    """Version 1 is the file with which the team was started."""
    file: ModelFile
    by: str = ''
    at: float = 0.0
    """[s] team time at which it was applied; 0 for version 1."""


class SiteHistory(msgspec.Struct, frozen=True):
    """All that the ledger keeps about the site. It exists from the first change on."""

    versions: tuple[SiteVersion, ...]
    """Oldest first."""
    former_names: dict[str, str] = {}
    """The present name of each renamed place, by every name that it had before."""

    @property
    def current(self) -> SiteVersion:
        """The version that the team works with."""
        return self.versions[-1]

    def extended(
        self, version: SiteVersion, renames: Mapping[str, str], in_use: Collection[str]
    ) -> SiteHistory:
        """Return the history with one more version, in which some former names are `in_use`."""
        names = {old: renames.get(new, new) for old, new in self.former_names.items()}
        kept = [one for one in (names | dict(renames)).items() if one[0] not in in_use]
        later = (*self.versions[1:], version)[1 - MOST_VERSIONS :]
        return SiteHistory((self.versions[0], *later), dict(kept[-MOST_FORMER_NAMES:]))
