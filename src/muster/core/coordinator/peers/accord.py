# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Whether robots go by the constants that keep them from doing the same work (invariants I1, I6).

A leader grants leases, and its successor waits until they are over: both must mean the same by it.
Each robot writes into the ledger what it goes by. What most of them have is what the team goes by.
A robot with other constants, because its team file is an old one, takes no work. If it leads, it
grants nothing and hands over.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection

import msgspec

from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.peers.terms import difference, shared_terms
from muster.core.ledger.ledger import Ledger
from muster.core.types import RobotId, Terms


class Accord:
    """As one robot's ledger has it; call `look` when that has changed."""

    def __init__(self, mine: Terms, ledger: Ledger, outbox: Outbox) -> None:
        self.trouble = ''
        """Why this robot takes no work; empty while it goes by what most do."""
        self._mine = mine
        self._ledger = ledger
        self._outbox = outbox
        self._common: Terms | None = None
        self._basis: tuple[object, ...] = ()
        """Members and roster at the last look."""

    def look(self) -> None:
        """See what the robots go by, and tell people if this one goes by something else."""
        basis = (self._ledger.members, self._ledger.roster, self._ledger.duty.sites is None)
        if basis == self._basis:
            return
        self._basis = (dict(basis[0]), dict(basis[1]), basis[2])
        self._mine = shared_terms(self._mine, self._ledger)
        self._common = self._find_common()
        trouble = difference(self._mine, self._common) if self._common is not None else ''
        if trouble != self.trouble:
            self.trouble = trouble
            text = 'its constants are those of the team again'
            if trouble:
                text = (
                    f'{trouble}. The robot takes no work until it is restarted with the team file '
                    'that most have'
                )
            self._outbox.warn(Warn('other_constants', bool(trouble), text))

    def is_breached_by(self, robot: RobotId) -> bool:
        """The robot has told that it goes by other constants than most."""
        return self._common is not None and self._terms_of(robot) not in (None, self._common)

    def lease_of(self, robot: RobotId, stopping_s: float = 0.0) -> float:
        """[s] for which a robot may go on without a word from anybody, by what it has told: longer
        than usual while constants are changed robot by robot."""
        terms = self._terms_of(robot)
        if terms is None:
            return 0.0
        slack = (1 + terms.clock_drift) / (1 - terms.clock_drift)
        return terms.lease_s * slack + max(terms.lease_grace_s, stopping_s)

    def may_grant(self, robot: RobotId, voters: Collection[RobotId]) -> bool:
        """Whether a leader may let a robot do exclusive work: both go by what most do, and as many
        have told as make a leader."""
        members = self._ledger.members
        told = len([one for one in voters if one in members and members[one].terms is not None])
        return 2 * told > len(voters) and self._common == self._terms_of(robot) == self._mine

    def _terms_of(self, robot: RobotId) -> Terms | None:
        has = self._ledger.members.get(robot)
        return shared_terms(has.terms, self._ledger) if has and has.terms else None

    def _find_common(self) -> Terms | None:
        """What most robots have that are there. Of two that are as common, the one with the
        shorter lease: longer ones may follow it, and nobody waits too short a time."""
        told = Counter(
            shared_terms(has.terms, self._ledger)
            for robot, has in self._ledger.members.items()
            if has.terms is not None and self._ledger.is_present(robot)
        )
        return min(told, key=lambda one: (-told[one], *msgspec.structs.astuple(one)), default=None)
