# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One member of the team's failure detector: SWIM with Lifeguard's extensions (sans-I/O).

In every period a member asks one other whether it is there. When no answer comes, it asks others
to try; when none of them gets one, it suspects the member, and the news travels with messages that
are sent anyway. The suspect objects when it hears of it. If it does not, it is dead.

Guarantees, on any network that delivers some messages:

- A member sends a constant number of messages in a second, each of bounded size, however many
  members there are (invariant I8). Trouble costs a bounded number more.
- Whoever is dead is thought dead by all living members after a while; whoever lives and can be
  reached over anybody is thought alive by all, at the latest after it has objected.
- A death is told to others only when several members have failed to reach the suspect. So a member
  that is deaf, slow or badly connected evicts nobody but in its own list.

Where members hear from each other for other reasons, that counts, and spares most probes: see
`heard` and `look_after`.

It does not say who may do or decide anything: that is for leases and the ledger.
"""

from __future__ import annotations

import math
import random
from collections.abc import Collection, Iterable, Sequence
from typing import TypeAlias

import msgspec

from muster.core.membership.swim import probes
from muster.core.membership.swim.comparison import Comparison
from muster.core.membership.swim.config import SwimConfig
from muster.core.membership.swim.directory import Directory, Member
from muster.core.membership.swim.gossip import Gossip
from muster.core.membership.swim.local_health import LocalHealth
from muster.core.membership.swim.messages import (
    Ack,
    Ask,
    Greeting,
    Nack,
    Ping,
    Rumour,
    Standing,
    SwimMessage,
)
from muster.core.membership.swim.packing import Packer
from muster.core.membership.swim.probes import Errand, Probe
from muster.core.membership.swim.rota import Rota
from muster.core.membership.swim.suspicion import Suspicion
from muster.core.types import RobotId

KEPT_ERRAND_S = 1.0
"""An answer that comes later is of no use to anybody."""


class Tell(msgspec.Struct, frozen=True):
    """Send a message to a member; it may be lost."""

    recipient: RobotId
    message: SwimMessage


class Noticed(msgspec.Struct, frozen=True):
    """What is thought of a member has changed."""

    member: Member
    before: Standing | None
    """None: it was not known."""


SwimEffect: TypeAlias = Tell | Noticed


class SwimNode:
    """From the start of a member's process to its end.

    Parameters
    ----------
    me, life : name, and number of boots so far: one that was never used before.
    team : as it stands in the header of envelopes.
    seeds : whom to look for; one that lives is enough, it introduces the others.
    now : [s] steady clock.
    """

    def __init__(
        self,
        me: RobotId,
        life: int,
        team: str,
        config: SwimConfig,
        seeds: Iterable[RobotId],
        rng: random.Random,
        now: float,
    ) -> None:
        self.me, self.life = me, life
        self.health = LocalHealth()
        self.slowdown = 1.0
        """How many times longer than usual everything takes, because the network has too much to
        carry."""
        self._config = config
        self._rng = rng
        self._directory = Directory()
        self._gossip = Gossip()
        self._packer = Packer(team, me, config, self._directory, self._gossip)
        self._comparison = Comparison()
        self._rota = Rota((one for one in seeds if one != me), config.absent_every, rng)
        self._suspicions: dict[RobotId, Suspicion] = {}
        self._probes: dict[int, Probe] = {}
        self._errands: dict[int, Errand] = {}
        self._number = 0
        self._slept_s = 0.0
        self._turn_at = now + rng.uniform(0.0, config.period_s)
        self._tidy_at = now + config.forget_s
        self._due = self._turn_at
        self._effects: list[SwimEffect] = []
        self._has_left = False
        self._wards: Collection[RobotId] | None = None
        """Whom this member looks after; None: everybody."""
        self._reached_by: dict[RobotId, RobotId] = {}
        self._directory.put(Member(me, life, 0, Standing.ALIVE, now))
        self._gossip.add(self._rumour_of(self._myself))

    @property
    def contacts(self) -> Directory:
        """Who is there, as far as this member knows; to be read only."""
        return self._directory

    def reached_by(self, name: RobotId) -> RobotId:
        """Who got an answer from a member that has not answered this one since; empty if nobody
        did."""
        return self._reached_by.get(name, '')

    @property
    def _myself(self) -> Member:
        return self._directory.members[self.me]

    # What drivers call

    def step(
        self, sender: RobotId, life: int, message: SwimMessage, now: float
    ) -> tuple[SwimEffect, ...]:
        """Take a message of a member in its `life`-th life."""
        known = self._directory.find(sender)
        if self._has_left or (known is not None and life < known.life):
            return ()
        now = self._lived(now)
        self._meet(sender, life, message.greeting, now)
        for rumour in message.news:
            self._hear(rumour, now)
        match message:
            case Ping(number=number):
                self._reply(sender, number, message.list_after)
            case Ask(number=number, target=target):
                self._run_errand(sender, number, target, now)
            case Ack():
                self._on_ack(sender, message, now)
            case Nack(number=number):
                self._on_nack(sender, number)
        return self._finish()

    def tick(self, now: float) -> tuple[SwimEffect, ...]:
        """Let time pass. Early and repeated calls do no harm."""
        if self._has_left:
            return ()
        now = self._lived(now)
        if self._probes or self._errands or self._suspicions:
            self._time_out(now)
        if now >= self._turn_at:
            self._turn_at = now + self._config.period_s * self._pace
            self._probe_next(now)
        if now >= self._tidy_at:
            self._forget_the_dead(now)
        return self._finish()

    def next_tick(self) -> float:
        """Steady time at which `tick` is next needed, if nothing else happens."""
        return math.inf if self._has_left else self._due + self._slept_s

    def heard(self, name: RobotId, life: int, now: float) -> None:
        """A member has said something else: it lives, whatever it was."""
        member = self._directory.find(name)
        if self._has_left or (member is not None and life < member.life):
            return
        now = self._lived(now)
        self._reached_by.pop(name, None)
        if member is None or life > member.life:
            self._hear(Rumour(name, life, 0), now)
        elif member.standing is not Standing.ALIVE:
            self._rota.doubt(name)  # it must object, or others go on thinking so
            if name in self._suspicions:
                self._suspicions[name].begin_anew(now)
        if self._probes:
            for number in [one for one, probe in self._probes.items() if probe.target == name]:
                self._was_answered(number)

    def miss(self, name: RobotId) -> None:
        """A member should have been heard: it is probed next, unless it is being probed."""
        if self._directory.lives(name) and not self._is_probed(name):
            self._rota.doubt(name)

    def look_after(self, names: Collection[RobotId]) -> None:
        """Probe only these from now on, and those whom this member has reason to doubt: somebody
        else sees to the others."""
        self._wards = names

    def leave(self, now: float) -> tuple[SwimEffect, ...]:
        """Say goodbye; nothing is said or heard afterwards."""
        if self._has_left:
            return ()
        me = self._myself
        goodbye = Rumour(self.me, self.life, me.version + 1, Standing.LEFT)
        for name in self._some_others(1 + self._config.relays, {self.me}):
            self._number += 1
            self._send(name, Ping(self._number, self._greeting()), [goodbye])
        self._has_left = True
        effects, self._effects = tuple(self._effects), []
        return effects

    # Time

    @property
    def _pace(self) -> float:
        """By how much periods and timeouts are longer than usual."""
        return self.health.patience * self.slowdown

    def _lived(self, now: float) -> float:
        """The time by the clock that all timeouts run on: it stands still while the process does.

        A process that was frozen finds every deadline past, and the answers in its queue. Were
        that time to count, it would bury the living.
        """
        late = now - self._slept_s - self._due
        if late > self._config.ack_s:
            self._slept_s += late
            self.health.went_wrong()
        return now - self._slept_s

    def _time_out(self, now: float) -> None:
        for number in [one for one, probe in self._probes.items() if probe.due <= now]:
            self._try_again(number, now)
        for number in [one for one, errand in self._errands.items() if errand.due <= now]:
            self._give_up(number, now)
        for name in [one for one, it in self._suspicions.items() if it.expires_at() <= now]:
            self._bury(name, now)

    def _finish(self) -> tuple[SwimEffect, ...]:
        due = min(self._turn_at, self._tidy_at)
        for waiting in (self._probes, self._errands):
            for one in waiting.values():
                due = min(due, one.due)
        for suspicion in self._suspicions.values():
            due = min(due, suspicion.expires_at())
        self._due = due
        effects, self._effects = tuple(self._effects), []
        return effects

    # Opinions

    def _meet(self, sender: RobotId, life: int, greeting: Greeting, now: float) -> None:
        """First-hand news: what a member says of itself."""
        self._hear(Rumour(sender, life, greeting.version), now)
        if self._directory.members[sender].standing is not Standing.ALIVE:
            self._rota.doubt(sender)  # it must object, or others go on thinking so
        self._comparison.compare(greeting.digest, self._directory)

    def _hear(self, rumour: Rumour, now: float, is_news: bool = True) -> None:
        """Change an opinion if the rumour is newer or worse, and pass it on if it is news."""
        if rumour.name == self.me:
            self._object(rumour, now)
            return
        member = self._directory.find(rumour.name)
        if member is None:
            if rumour.standing is Standing.ALIVE:
                self._think(rumour, None, now, is_news)
            return
        version, known = (rumour.life, rumour.version), (member.life, member.version)
        if version > known or (version == known and rumour.standing > member.standing):
            self._think(rumour, member, now, is_news)
        elif version == known and rumour.standing is member.standing is Standing.SUSPECT:
            suspicion = self._suspicions[rumour.name]
            if not suspicion.is_confirmed and rumour.by not in suspicion.accusers:
                suspicion.accusers.add(rumour.by)
                self._gossip.add(rumour)

    def _think(self, rumour: Rumour, before: Member | None, now: float, is_news: bool) -> None:
        name, standing = rumour.name, rumour.standing
        member = Member(name, rumour.life, rumour.version, standing, now)
        self._directory.put(member)
        self._suspicions.pop(name, None)
        if standing is not Standing.ALIVE:
            self._reached_by.pop(name, None)
        if standing is Standing.SUSPECT:
            others = self._directory.size - 2
            self._suspicions[name] = Suspicion(self._config, others, now)
            self._suspicions[name].accusers.add(rumour.by)
        if standing.is_living and (before is None or not before.standing.is_living):
            self._rota.came(name)
        elif standing is Standing.DEAD:
            self._rota.died(name)
        if is_news:
            self._gossip.add(rumour)
        if before is None or before.standing is not standing or before.life != rumour.life:
            self._effects.append(Noticed(member, before.standing if before else None))

    def _object(self, rumour: Rumour, now: float) -> None:
        """Others are wrong about this member: a newer version of it ends that."""
        if rumour.standing is Standing.ALIVE or rumour.life != self.life:
            return
        if rumour.version >= self._myself.version:
            version = rumour.version + 1
            self._directory.put(Member(self.me, self.life, version, Standing.ALIVE, now))
            self._gossip.add(self._rumour_of(self._myself))
            self.health.went_wrong()

    # Probing

    def _probe_next(self, now: float) -> None:
        others = self._directory.size - 1
        living = (name for name in self._directory.living() if name != self.me)
        is_doubtful = self._rota.has_doubts
        target = self._rota.next(living, others)
        if not is_doubtful and self._wards is not None and target not in self._wards:
            return
        member = self._directory.find(target)
        if not target or (member is not None and member.standing is Standing.LEFT):
            return
        self._number += 1
        if member is not None and member.standing.is_living:
            due = now + self._config.ack_s * self._pace
            self._probes[self._number] = Probe(target, member.life, member.version, now, due)
        self._ping(target, self._number)

    def _try_again(self, number: int, now: float) -> None:
        """No answer in time: try again, and have others try."""
        probe = self._probes[number]
        member = self._directory.find(probe.target)
        is_settled = (
            member is None
            or not member.standing.is_living
            or (member.life, member.version) != (probe.life, probe.version)
        )
        if is_settled or probe.attempts == probes.LAST:
            del self._probes[number]
            return
        if probe.attempts == probes.VERDICT:
            self._suspect(probe, now)
        probe.attempts += 1
        probe.due = now + self._config.ack_s * self._pace
        self._ping(probe.target, number)
        if probe.attempts > probes.RELAYED_FROM:
            known = {*probe.asked, self.me, probe.target}
            for relay in self._some_others(self._config.relays, known):
                probe.asked[relay] = probe.attempts
                ask = Ask(number, self._greeting(), probe.target)
                self._send(relay, ask, self._notes(relay, probe.target))

    def _suspect(self, probe: Probe, now: float) -> None:
        self.health.went_wrong(probe.unanswered if probe.asked else 1)
        accusation = Rumour(probe.target, probe.life, probe.version, Standing.SUSPECT, self.me)
        self._hear(accusation, now)
        suspicion = self._suspicions.get(probe.target)
        if suspicion is not None:
            suspicion.accusers |= probe.unreached_by

    def _bury(self, name: RobotId, now: float) -> None:
        """A suspect has not objected in time."""
        member, suspicion = self._directory.members[name], self._suspicions[name]
        death = Rumour(name, member.life, member.version, Standing.DEAD)
        self._think(death, member, now, is_news=suspicion.is_confirmed)

    def _forget_the_dead(self, now: float) -> None:
        self._tidy_at = now + self._config.forget_s / 4
        for member in list(self._directory.members.values()):
            if not member.standing.is_living and now - member.since > self._config.forget_s:
                self._directory.remove(member.name)
                self._rota.was_forgotten(member.name)

    # Answers

    def _reply(self, sender: RobotId, number: int, after: str | None) -> None:
        message = Ack(number, self._greeting())
        self._send(sender, message, self._notes(sender), after)

    def _run_errand(self, sender: RobotId, number: int, target: RobotId, now: float) -> None:
        self._number += 1
        due = now + self._config.ack_s * self.slowdown
        self._errands[self._number] = Errand(sender, number, target, due)
        self._ping(target, self._number)

    def _give_up(self, number: int, now: float) -> None:
        errand = self._errands[number]
        if errand.is_given_up:
            del self._errands[number]
            return
        errand.is_given_up = True
        errand.due = now + KEPT_ERRAND_S
        self._send(errand.origin, Nack(errand.number, self._greeting()), ())

    def _on_ack(self, sender: RobotId, message: Ack, now: float) -> None:
        if message.listed is not None:
            self._compare_lists(message, now)
        errand = self._errands.get(message.number)
        if errand is not None and errand.target == sender:
            del self._errands[message.number]
            ack = Ack(errand.number, self._greeting())
            self._send(errand.origin, ack, (self._rumour_of(self._directory.members[sender]),))
            return
        probe = self._probes.get(message.number)
        if probe is None or sender not in (*probe.asked, probe.target):
            return
        member = self._directory.members[probe.target]
        if sender != probe.target and member.standing.is_living:
            self._reached_by[probe.target] = sender
        if member.standing is Standing.ALIVE:
            self._was_answered(message.number)

    def _was_answered(self, number: int) -> None:
        if self._probes.pop(number).attempts <= probes.VERDICT:
            self.health.went_well()

    def _is_probed(self, name: RobotId) -> bool:
        return any(probe.target == name for probe in self._probes.values())

    def _on_nack(self, sender: RobotId, number: int) -> None:
        probe = self._probes.get(number)
        if probe is None or sender not in probe.asked:
            return
        probe.unreached_by.add(sender)
        suspicion = self._suspicions.get(probe.target)
        if suspicion is not None and self.me in suspicion.accusers:
            suspicion.accusers.add(sender)

    def _compare_lists(self, message: Ack, now: float) -> None:
        for name in self._comparison.taken(message, self._directory):
            if name != self.me:
                self._rota.doubt(name)
        for rumour in message.listed or ():
            self._hear(rumour, now, is_news=False)

    # Sending

    def _greeting(self) -> Greeting:
        return Greeting(self._myself.version, self._directory.digest)

    def _ping(self, target: RobotId, number: int) -> None:
        after = self._comparison.wanted(number)
        self._send(target, Ping(number, self._greeting(), (), after), self._notes(target))

    def _notes(self, *names: RobotId) -> list[Rumour]:
        """What is thought of these members, where it is not the best: those concerned must hear of
        it first (Lifeguard's buddy system)."""
        members = (self._directory.find(name) for name in names)
        return [
            self._rumour_of(one) for one in members if one and one.standing is not Standing.ALIVE
        ]

    def _rumour_of(self, member: Member) -> Rumour:
        suspicion = self._suspicions.get(member.name)
        accuser = min(suspicion.accusers) if suspicion is not None else ''
        return Rumour(member.name, member.life, member.version, member.standing, accuser)

    def _send(
        self,
        recipient: RobotId,
        message: SwimMessage,
        first: Sequence[Rumour],
        after: str | None = None,
    ) -> None:
        packed = self._packer.pack(recipient, message, first, after)
        self._effects.append(Tell(recipient, packed))

    def _some_others(self, count: int, without: set[RobotId]) -> list[RobotId]:
        """Living members at random."""
        candidates = [one for one in self._directory.living() if one not in without]
        return self._rng.sample(candidates, min(count, len(candidates)))
