# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What is kept out is counted, and told without a flood."""

from __future__ import annotations

from muster.core.coordinator.peers.doorkeeper import AGAIN_S, Doorkeeper
from muster.core.trust.keyring import Cover, Keyring, Refusal
from muster.core.trust.keys import SECRET_BYTES, Key, TeamKeys

KEYS = TeamKeys('trio', (Key(bytes(SECRET_BYTES), 0.0),))
COVER = Cover(1, 'trio', 'r2', 'r1', 'team.heartbeat', incarnation=3, sequence=17)


def test_a_recorded_envelope_is_let_in_once() -> None:
    door = Doorkeeper(Keyring(KEYS))
    tag = door.keyring.sign(COVER, b'')
    assert door.judge(COVER, b'', tag, 1.0) is None
    assert door.judge(COVER, b'', tag, 2.0) is Refusal.REPLAYED
    assert door.refused == {Refusal.REPLAYED: 1} and door.refused_at == 2.0


def test_a_forgery_does_not_make_it_deaf_to_the_true_sender() -> None:
    door = Doorkeeper(Keyring(KEYS))
    ahead = COVER._replace(sequence=2**63)
    assert door.judge(ahead, b'', door.keyring.sign(COVER, b''), 1.0) is Refusal.FORGED
    assert door.judge(COVER, b'', door.keyring.sign(COVER, b''), 1.0) is None


def test_people_are_told_once_in_a_while_for_each_robot_and_reason() -> None:
    door = Doorkeeper(Keyring(KEYS))

    def told(robot: str, refusal: Refusal, now: float) -> bool:
        return door.complaint(robot, refusal, now) is not None

    assert told('r2', Refusal.UNSIGNED, 0.0)
    assert not any(told('r2', Refusal.UNSIGNED, 0.01 * step) for step in range(1000))
    assert told('r2', Refusal.REVOKED, 1.0) and told('r3', Refusal.UNSIGNED, 1.0)
    assert told('r2', Refusal.UNSIGNED, AGAIN_S)


def test_every_reason_has_its_words() -> None:
    door = Doorkeeper(Keyring(KEYS))
    reports = [door.complaint('r2', refusal, 0.0) for refusal in Refusal]
    assert len({report.detail for report in reports if report is not None}) == len(Refusal)
