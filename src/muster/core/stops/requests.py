# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What clients say in an `EstopRequest` beyond its fields. Robots up to release 0.5 ignore it."""

from __future__ import annotations

import re

FOR_ALL = '.all-robots'
"""Ends the id of a request that concerns the whole team, whichever robots a copy is addressed to.
A signature covers the id, so nobody can widen a signed release."""
QUERY = '?'
"""Put before each name of a stop, it asks whether that stop is committed, and stops nobody."""
COMMITTED = '#committed'
"""Follows the request id in the answer to such a query. There is no answer until it is true."""
COMMIT_S = 1.0
"""[s] for which a client still waits for the commit when all robots have answered."""


def age_text(seconds: float) -> str:
    """Return the `challenge` of an unsigned release that was ordered so long ago."""
    return f'age_ms={int(1000 * seconds)}'


def age_in(challenge: str) -> float:
    """Return the seconds that `age_text` has stated; 0 if a client states none."""
    found = re.fullmatch(r'age_ms=([0-9]{1,12})', challenge)
    return int(found[1]) / 1000 if found else 0.0
