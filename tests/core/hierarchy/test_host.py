# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Who may say what in a group above the squads, and how a robot changes squads."""

from __future__ import annotations

import random

import pytest

from muster.core.allocation.config import SkillProfile
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import Effect, Persist, Send
from muster.core.coordinator.base.events import EnvelopeReceived, Persisted, StorageFailed
from muster.core.coordinator.base.wire import PeerMessage, decode_message, encode_message
from muster.core.hierarchy.base.plan import plan_groups, squads_of
from muster.core.hierarchy.host import Host
from muster.core.membership.admission import Admission, JoinAnswered, JoinAsked
from muster.core.membership.config import MembershipConfig
from muster.core.membership.messages import Namesake
from muster.core.membership.units import HomeGiven, Summary, UnitReport
from muster.core.raft.config import RaftConfig
from muster.core.raft.messages import Vote
from muster.core.site.roadmap import Roadmap
from muster.core.types import Instant, Pose2D, RobotProfile, StrangerError
from muster.extensions.table import EXTENSIONS

ROBOTS = {name: RobotProfile(squad=name[0], capabilities=()) for name in ('a1', 'a2', 'b1', 'b2')}
REPORT = UnitReport(unit='b', term=1, sent_at=1.0, summary=Summary())


def begin(records: tuple[bytes, ...] = ()) -> Host:
    """The machines of a robot with a seat in the team."""
    times = MembershipConfig()
    config = CoordinatorConfig(
        me='a1',
        team='team',
        founders=ROBOTS,
        skills={'go_to': SkillProfile()},
        roadmap=Roadmap({'here': Pose2D(0.0, 0.0)}, ()),
        raft=RaftConfig(me='a1', voters=tuple(ROBOTS)),
        extensions=EXTENSIONS,
    )
    groups = plan_groups('team', squads_of(ROBOTS), times, times)
    return Host(config, groups, {'': records}, random.Random(1), Instant(0.0, 0.0))


@pytest.fixture
def host() -> Host:
    host = begin()
    host.start()
    for group in ('', 'team'):
        host.step(Persisted(1, group), Instant(0.1, 0.1))
    return host


def hear(host: Host, sender: str, message: PeerMessage, at: float = 1.0) -> None:
    envelope = EnvelopeReceived(sender, 1, 1, *encode_message(message), 'team')
    host.step(envelope, Instant(at, at))


def test_a_robot_that_joined_later_may_speak_for_its_squad(host: Host) -> None:
    assert 'team' in host.stations
    hear(host, 'b9', REPORT)


def test_but_it_has_no_vote(host: Host) -> None:
    vote = Vote(term=9, last_index=0, last_term=0, is_poll=False)
    hear(host, 'b1', vote)
    with pytest.raises(StrangerError, match="'b9' has no seat in 'team'"):
        hear(host, 'b9', vote)


def test_a_robot_whose_name_another_process_has_votes_nowhere(host: Host) -> None:
    answer = encode_message(Namesake(99.0, heard=host.coordinator.began_at))
    host.step(EnvelopeReceived('a1', 1, 1, *answer), Instant(0.2, 0.2))
    vote = encode_message(Vote(term=9, last_index=0, last_term=0, is_poll=False))
    effects = host.step(EnvelopeReceived('b1', 1, 1, *vote, 'team'), Instant(30.0, 30.0))
    assert not any(isinstance(one, Persist) for one in effects), 'votes are written down first'


def test_a_robot_that_its_squad_counts_on_is_not_talked_into_another(host: Host) -> None:
    hear(host, 'b1', HomeGiven('a', 'b', 'b1'))
    for tenth in range(11, 70):
        effects = host.tick(Instant(tenth / 10, tenth / 10))
        said = [one.kind for one in effects if isinstance(one, Send)]
        assert 'team.join' not in said


def writes(effects: tuple[Effect, ...]) -> list[Persist]:
    return [one for one in effects if isinstance(one, Persist) and not one.group]


def test_a_robot_changes_squads_with_one_write_and_is_nobody_until_it_is_durable(
    host: Host,
) -> None:
    """Were the number of its new life heard before, nobody would listen to the old one after a
    crash."""
    hear(host, 'b1', HomeGiven('a', 'b', 'b1'), at=6.4)
    said = [one for one in host.tick(Instant(7.0, 7.0)) if isinstance(one, Send)]
    asked = [decode_message(one.kind, one.payload) for one in said if one.recipient == 'b1']
    (application,) = (one for one in asked if isinstance(one, JoinAsked))
    assert (application.profile.squad, application.lives) == ('b', 1)
    admission = Admission(
        incarnation=9000, term=4, index=7, voters=('b1', 'b2'), learners=('a1',), squad='b'
    )
    answer = JoinAnswered(ticket=application.ticket, admission=admission)
    host.step(EnvelopeReceived('b1', 1, 2, *encode_message(answer)), Instant(7.1, 7.1))

    (move,) = writes(host.tick(Instant(7.2, 7.2)))
    assert move.is_checkpoint
    vote = encode_message(Vote(term=9, last_index=0, last_term=0, is_poll=False))
    for sender in ('a2', 'b1'):
        assert not writes(host.step(EnvelopeReceived(sender, 1, 3, *vote), Instant(7.3, 7.3)))
    assert not writes(host.tick(Instant(9.0, 9.0)))
    assert (host.squad, host.coordinator.incarnation) == ('a', 1)

    (boot,) = writes(host.step(Persisted(move.sequence), Instant(9.1, 9.1)))
    assert boot.sequence > move.sequence
    assert (host.squad, host.coordinator.incarnation) == ('b', 9001)
    assert set(host.replicas) == {'b', 'team'}
    assert begin(move.records).squad == 'b', 'a restart does not lead it back'


@pytest.mark.parametrize('group', ['', 'team'])
def test_a_failure_of_either_log_takes_the_robot_out_of_all_groups(host: Host, group: str) -> None:
    host.step(StorageFailed(reason='disk full', group=group), Instant(0.2, 0.2))
    vote = encode_message(Vote(term=9, last_index=0, last_term=0, is_poll=False))
    for sender, where in (('a2', ''), ('b1', 'team')):
        effects = host.step(EnvelopeReceived(sender, 1, 1, *vote, where), Instant(30.0, 30.0))
        assert not any(isinstance(one, Persist) for one in effects), 'votes are written down first'
