# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What clients say in an `EstopRequest` beyond its fields. Robots up to release 0.5 ignore it.

A release from an operator ends only the stops that a member knew before the release was ordered,
and before the member first heard of it. The member can tell that time within two bounds. Each copy
of the request states its age, which gives the latest possible time. The client also sends back a
reading of the member's clock, which gives the earliest. If a stop lies between the two, the member
asks again.

No rule compares the clocks of two computers. After a restart, stored stops count as learned when
`stops.json` was last written.

A release that says nothing of its age counts as ordered when a member first hears of it. That
applies to the `estop` service, and to clients up to 0.5.

A publisher on `/team/estop` has these options:

- Mean all robots, although a copy names only some: End the `request_id` with `.all-robots`.
- Learn whom a release of all leaves stopped: Its answers succeed, and their `message` is then
  `still stopped by name: ` with a list such as `g1_1, g1_3`.
- State the age of an unsigned release: Set `challenge` to `age_ms=250`.
- Keep a release from other teams: End `challenge` with `team=NAME`, after a space if it has more.
  A member of another team then only answers with its team's name, under an id that ends in
  `#team`. With `team=?`, every member does.
- Allow for delays in the network: Use `ReleaseAge` of `muster.core.stops.requests` for
  `challenge`, and give it the answers whose `request_id` ends in `#clock`.
- Ask whether a stop is committed: Repeat it with `?` before each name, or with the one name `?`
  for all. If it is, members answer with `#committed` after the `request_id`, and no `robot`.
- Learn that a robot has a stop before its body stands: Until then it answers each copy with
  `#braking` after the `request_id`, no `robot`, and its name in `message`.
"""

from __future__ import annotations

import math
import re
from collections.abc import Collection

FOR_ALL = '.all-robots'
"""Ends the id of a request that concerns the whole team, whichever robots a copy is addressed to.
A signature covers the id, so nobody can widen a signed release."""
QUERY = '?'
"""Put before each name of a stop, it asks whether that stop is committed, and stops nobody."""
COMMITTED = '#committed'
"""Follows the request id in the answer to such a query. There is no answer until it is true."""
BRAKING = '#braking'
"""Follows the request id while a robot obeys a stop and still moves. `message` is its name."""
CLOCK = '#clock'
"""Follows the request id when a member cannot tell whether a release is older than a stop. The
`challenge` of that answer is a reading of the member's clock, for `ReleaseAge.hear`."""
TEAM = '#team'
"""Follows the request id when a release names another team. `challenge` is the member's team."""
STILL_STOPPED = 'still stopped by name: '
"""Begins the message of a successful release of all that leaves some robots stopped."""
COMMIT_S = 1.0
"""[s] for which a client still waits for the commit when all robots have answered."""
_READING = re.compile(r'([0-9a-f]{16}):(-?[0-9]{1,18})')
"""A process, and a time [µs] of its steady clock."""


class ReleaseAge:
    """Lets a client tell each member when a release was ordered, whatever the network delays.

    A reading of a member's clock was taken before it arrives. The order was therefore given no
    earlier than that reading, less the age of the release at its arrival.
    """

    def __init__(self, ordered_at: float) -> None:
        self._ordered_at = ordered_at
        self._earliest_us: dict[str, int] = {}

    def hear(self, reading: str, now: float) -> None:
        """Take the `challenge` of a `CLOCK` answer. `now` is of the client's steady clock."""
        if found := _READING.fullmatch(reading):
            moment = int(found[2]) - math.ceil(1e6 * (now - self._ordered_at))
            self._earliest_us[found[1]] = max(moment, self._earliest_us.get(found[1], moment))

    def text(self, now: float) -> str:
        """Return the `challenge` of the next unsigned copy."""
        bounds = ','.join(f'{process}:{us}' for process, us in self._earliest_us.items())
        return f'{age_text(now - self._ordered_at)} after={bounds}'


def is_for_all(request_id: str, robots: Collection[str]) -> bool:
    """Return whether a stop or a release concerns the whole team."""
    return not robots or request_id.endswith(FOR_ALL)


def for_team(challenge: str, team: str) -> str:
    """Return a challenge that also names a team."""
    return f'{challenge} team={team}'


def team_in(challenge: str) -> str:
    """Return the team that a challenge names; empty if it names none."""
    return f' {challenge}'.partition(' team=')[2]


def still_stopped_text(robots: Collection[str]) -> str:
    """Return the message of a successful release of all; empty if nobody stays stopped."""
    return STILL_STOPPED + ', '.join(sorted(robots)) if robots else ''


def still_stopped_in(message: str) -> list[str]:
    """Return the robots that `still_stopped_text` has named."""
    is_such = message.startswith(STILL_STOPPED)
    return message.removeprefix(STILL_STOPPED).split(', ') if is_such else []


def reading_text(process: str, now: float) -> str:
    """Return the `challenge` of a `CLOCK` answer."""
    return f'{process}:{math.floor(1e6 * now)}'


def earliest_in(challenge: str, process: str) -> float | None:
    """Return the earliest time, by a process's clock, at which a release can have been ordered.
    None if its client does not answer `CLOCK`."""
    _, mark, bounds = challenge.partition(' after=')
    return float(dict(_READING.findall(bounds)).get(process, '-inf')) / 1e6 if mark else None


def age_text(seconds: float) -> str:
    """Return the `challenge` of an unsigned release that was ordered so long ago."""
    return f'age_ms={int(1000 * seconds)}'


def age_in(challenge: str) -> float:
    """Return the seconds that `age_text` has stated; 0 if a client states none."""
    found = re.fullmatch(r'age_ms=([0-9]{1,12})( (after|team)=.*)?', challenge)
    return int(found[1]) / 1000 if found else 0.0
