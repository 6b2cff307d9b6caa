# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Time constants of liveness and authority, and the one inequality that ties them together."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal, TypeAlias

from muster.core.types import ConfigurationError

Voters: TypeAlias = Literal['auto', 'all', 'witnesses']

REPLACED_S = 60.0
"""[s] within which a supervisor replaces a crashed process. A later start is a person's."""


@dataclass(frozen=True)
class MembershipConfig:
    """How robots tell the leader that they live, and how long its word holds. Seconds, steady
    clock."""

    report_s: float = 0.2
    """Between a robot's heartbeats to its leader."""
    detection_s: float = 1.5
    """Silence after which a robot is not waited for in auctions. Several report_s, or a lost
    message counts."""
    lease_s: float = 3.0
    """How long a robot may do exclusive work after the leader last heard from it. Smaller: work of
    a dead robot is re-awarded sooner; a short outage of the link stops the work."""
    clock_drift: float = 0.01
    """Most by which the rates of two robots' steady clocks may differ."""
    grace_s: float = 0.6
    """The time in which a body drops its last command, even if the process that commands it has
    died: more than the bodies' command timeout."""
    stopping_s: float = 0.0
    """From the last command until the worst body stands. Only the robot that waits goes by it, so
    robots do not compare it."""
    seat_patience_s: float = 30.0
    """Silence after which a robot's vote may go to another. Smaller: the next loss is survived
    sooner; a robot that is restarted has to earn its vote again."""
    dissolve_after_s: float = 120.0
    """Of groups of squads: a lost squad is dissolved once one of its robots has said for so long
    that it has no leader with authority. Smaller: the robot is of use again sooner; robots that
    start slowly find their squad gone."""
    beneath_s: float = 0.0
    """Of groups of squads: for how long robots beneath a member may go on after the member's own
    lease has ended, because it let them until then."""
    voters: Voters = 'auto'
    """Who votes: robots that are heard, or always all members, or always the witnesses."""

    def __post_init__(self) -> None:
        for name in ('report_s', 'seat_patience_s', 'dissolve_after_s'):
            value = getattr(self, name)
            if value <= 0:
                raise ConfigurationError(f'{name} is {value}, but must be positive')
        if self.detection_s < 2 * self.report_s:
            raise ConfigurationError(
                f'detection_s is {self.detection_s}, but must be at least twice report_s '
                f'({self.report_s}), or one lost heartbeat counts as a lost robot'
            )
        if self.lease_s <= 2 * self.report_s:
            raise ConfigurationError(
                f'lease_s is {self.lease_s}, but must be more than twice report_s '
                f'({self.report_s})'
            )
        if self.grace_s < 0:
            raise ConfigurationError(f'grace_s is {self.grace_s}, but must not be negative')
        if not 0 <= self.clock_drift < 0.5:
            raise ConfigurationError(f'clock_drift is {self.clock_drift}, but must be in [0, 0.5)')

    def report_when(self, slowdown: float) -> float:
        """Between heartbeats while the network has too much to carry: so many times longer, as far
        as two may be lost before the robot is not waited for any more."""
        return max(self.report_s, min(self.report_s * slowdown, self.detection_s / 3))

    def lease_after(self, quorum_silence_s: float) -> float:
        """What a leader may grant when a quorum last stood behind it so long ago.

        Its successor need only know that moment to know when the last of these leases ends.
        """
        return max(0.0, self.lease_s - quorum_silence_s)

    @property
    def release_wait_s(self) -> float:
        """Silence after which a leader may take a robot's exclusive work away (invariants I1 and
        I6).

        A robot's lease ends `lease_s` after it sent the last heartbeat that a leader granted, and
        as long after a quorum last stood behind that leader, by clocks that may run slow while
        this leader's runs fast.

        Where the member is a squad, its leader grants leases for as long as it has one itself, so
        the last of them ends `beneath_s` later (docs/design/leases.md).
        """
        return self.outlasting(self.authority_s)

    def outlasting(self, lease_s: float) -> float:
        """Return the wait [s] after which a body with some lease has stopped, on any clocks."""
        slack = (1.0 + self.clock_drift) / (1.0 - self.clock_drift)
        return lease_s * slack + self.halt_s

    @property
    def halt_s(self) -> float:
        """From the end of a robot's authority until its body stands. The leader adds it to its
        wait, and a robot that has restarted is silent for as long before it takes part again."""
        return max(self.grace_s, self.stopping_s)

    @property
    def authority_s(self) -> float:
        """How long anybody may act on one word of this group's leader: `beneath_s` of the group
        above."""
        return self.lease_s + self.beneath_s

    @property
    def hearing_s(self) -> float:
        """How long a new leader gives everybody to speak up.

        Work of the dead does not wait for that where the leader was elected soon: what they were
        granted takes twice as long to run out.
        """
        return max(self.detection_s, self.release_wait_s / 2)
