# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the page's server asks of whoever is in touch with the team."""

from __future__ import annotations

from typing import Protocol

from muster.client.transport import Transport
from muster.runtime.faults.failures import Failure


class Contact(Protocol):
    """In touch with a team, or on the lookout for one.

    Every method raises a MusterError when there is no team to ask, or it says no.
    """

    @property
    def transport(self) -> Transport: ...

    def metrics(self) -> bytes:
        """In Prometheus's text format; also without a team."""

    async def inject(self, failure: Failure) -> str:
        """Have the simulator break something; what it has measured of that."""
