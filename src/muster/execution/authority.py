# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What lets a body work: the word of its coordinator, which runs out by itself.

The coordinator and the skill server of a robot run in one process on two threads and share one
`Authority`. The coordinator renews it at every tick; the skill server looks at it before every
command. So a coordinator that hangs loses the body within moments, whatever it was about to say. A
shared object and not a topic, because a message cannot tell how long it has been under way: after
a pause of the whole process (SIGSTOP, a swapped-out machine) an old grant in a queue would look
fresh, while a deadline on the steady clock has simply passed.
"""

from __future__ import annotations

import math
from dataclasses import dataclass

from msgspec import structs

from muster.core.coordinator.base.effects import (
    ClearZone,
    GrantFloor,
    Reroute,
    RuleHands,
    SwitchSite,
)
from muster.core.progress.recovery import DEFAULT_TABLE
from muster.core.site.rules import RouteConditions
from muster.core.types import TaskSpec
from muster.core.waits import Wait
from muster.execution.quick_init import quick_init
from muster.execution.results import ResultBox


@quick_init
@dataclass(frozen=True)
class Word:
    """One renewal, on the steady clock [s]."""

    heard_at: float = -math.inf
    exclusive_until: float = -math.inf


class Authority:
    """Written by the coordinator's thread, read by the skill server's."""

    def __init__(self) -> None:
        self.conditions = RouteConditions()
        """Closed and blocked lanes, as the coordinator last told."""
        self.floor: GrantFloor | None = None
        """None unless the team controls its floor."""
        self.hands = RuleHands()
        self.recovery = DEFAULT_TABLE
        self.suspends = False
        """A lapsed lease suspends an attempt, and the coordinator decides when that ends. The
        driver must then renew with `Coordinator.body_lease_s`."""
        self.asks_for_help = False
        """The team has rules by which a failed step may be tried again."""
        self.site: SwitchSite | None = None
        """None while the robot works with its own world file."""
        self.results = ResultBox()
        """The one thing that goes the other way."""
        self._word = Word()
        self._cleared = ClearZone('', 0)

    def renew(self, now: float, lease_remaining_s: float) -> None:
        """The coordinator lives, and may have exclusive work done for so long."""
        until = now + lease_remaining_s
        if lease_remaining_s <= 0.0:
            # The body's thread may have read its clock before `now`, and must find no lease then.
            until = min(until, self._word.exclusive_until)
        self._word = Word(now, until)

    def clear(self, word: ClearZone) -> None:
        """The coordinator says in which zone the body may walk."""
        self._cleared = word

    def grant_floor(self, effect: GrantFloor) -> None:
        """The coordinator passes on the traffic controller's answer."""
        self.floor = effect

    def reroute(self, effect: Reroute) -> None:
        """The coordinator says which lanes are closed or blocked."""
        self.conditions = effect.conditions

    def rule_hands(self, effect: RuleHands) -> None:
        """The coordinator says where the hands need admission, and what they should hold."""
        self.hands = effect

    def has_lease(self, now: float) -> bool:
        return now < self._word.exclusive_until

    def switch_site(self, effect: SwitchSite) -> None:
        """The coordinator has taken another version of the site."""
        self.site = effect

    @property
    def standstill(self) -> Wait | None:
        """Why the body may not walk anywhere."""
        return self._cleared.standstill

    @property
    def drive(self) -> TaskSpec | None:
        """The work in which the body would obey the person who has taken it."""
        return self._cleared.drive

    def cleared(self, now: float) -> ClearZone:
        """Its newest word on that; in none once the lease has run out."""
        word = self._cleared
        if now < self._word.exclusive_until:
            return word
        return structs.replace(word, zone='', standstill=None)

    def deadline(self, is_exclusive: bool, patience_s: float) -> float:
        """[s] steady time at which work must stop without a renewal; see `why_not`."""
        word = self._word
        return min(word.heard_at + patience_s, word.exclusive_until if is_exclusive else math.inf)

    def why_not(self, is_exclusive: bool, patience_s: float, now: float) -> str:
        """Why work must stop; empty while it may go on.

        `patience_s` is the silence of the coordinator after which no work goes on, exclusive or
        not.
        """
        word = self._word
        if now - word.heard_at > patience_s:
            return f'the coordinator has been silent for {now - word.heard_at:.1f} s'
        if is_exclusive and now >= word.exclusive_until:
            return 'the authority lease has run out'
        return ''
