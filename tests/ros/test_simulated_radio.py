# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The network that the simulator splits, thins and slows down."""

from __future__ import annotations

from functools import partial
from types import SimpleNamespace
from typing import Any

import msgspec
import pytest
from std_msgs.msg import String

from muster.core.coordinator.base.effects import Report
from muster.ros import uplink
from muster.ros.base import qos
from muster.ros.faults import simulated_radio
from muster.ros.faults.simulated_radio import SimulatedRadio
from muster.runtime.faults.links import Links


class Robot:
    """As much of a robot's node as this needs."""

    def __init__(self, is_simulated: bool = True) -> None:
        self.told: list[Report] = []
        self.got: list[str] = []
        self.release: Any = None
        self._hear: Any = None
        node: Any = SimpleNamespace(
            get_namespace=lambda: '/',
            get_parameter=lambda name: SimpleNamespace(value=is_simulated),
            create_subscription=lambda kind, topic, callback, quality: setattr(
                self, '_hear', callback
            ),
            create_timer=lambda period, callback, clock: setattr(self, 'release', callback) or 1,
            destroy_timer=lambda timer: setattr(self, 'release', None),
        )
        self.radio = SimulatedRadio(node, 'r1', self.told.append)

    def is_told(self, links: Links) -> None:
        self._hear(String(data=msgspec.json.encode(links).decode()))

    def hears(self, *senders: str) -> list[str]:
        """Whose envelopes get in at once, of these."""
        self.got.clear()
        for sender in senders:
            self.radio.carry(sender, 100, partial(self.got.append, sender))
        return list(self.got)


def test_who_is_cut_off_is_not_heard_until_the_links_are_whole() -> None:
    robot = Robot()
    assert robot.hears('r2', 'r3') == ['r2', 'r3']
    robot.is_told(Links(cut=(('r1', 'r3'), ('r4', 'r1'), ('r2', 'r3')), failures=1))
    assert robot.hears('r2', 'r3', 'r4', 'r3') == ['r2']
    robot.is_told(Links(failures=1))
    assert robot.hears('r3') == ['r3']
    assert [one.kind for one in robot.told] == ['links_cut', 'links_cut', 'links_mended']
    assert robot.told[-1].data == {'missed': {'r3': 2, 'r4': 1}, 'late': {}, 'failures': 1}


def test_losses_of_both_ends_add_up_and_are_told_after_each_failure() -> None:
    robot = Robot()
    robot.is_told(Links(loss={'r1': 0.5, 'r2': 0.5}, failures=1))
    assert 150 < len(robot.hears(*['r2'] * 1000)) < 350
    assert 400 < len(robot.hears(*['r3'] * 1000)) < 600
    assert len(robot.told) == 2, 'once for each peer'
    robot.is_told(Links(loss={'r1': 1.0}, failures=2))
    robot.hears('r3', 'r3')
    assert len(robot.told) == 3


def test_what_is_late_comes_in_the_order_in_which_it_is_due(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    now = 10.0
    monkeypatch.setattr(simulated_radio, 'steady_now', lambda: now)
    robot = Robot()
    robot.is_told(Links(delay_s={'r1': 0.2, 'r2': 0.3}, failures=1))
    assert robot.hears('r2', 'r3', 'r3') == []
    now = 10.25
    robot.release()
    assert robot.got == ['r3', 'r3']
    robot.is_told(Links(failures=1))
    now = 10.6
    robot.release()
    assert robot.got == ['r3', 'r3', 'r2']
    assert robot.release is None, 'nothing is looked for any more'
    assert robot.told[0].data == {'missed': {}, 'late': {'r2': 1}, 'failures': 1}


def test_a_radio_that_carries_little_has_envelopes_wait_and_loses_what_waits_too_long(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    now = 10.0
    monkeypatch.setattr(simulated_radio, 'steady_now', lambda: now)
    robot = Robot()
    robot.is_told(Links(bytes_per_s={'r2': 100.0}, failures=1))
    assert robot.hears('r2', 'r3', 'r2', 'r2') == ['r3'], 'each takes two seconds'
    now = 12.1
    robot.release()
    assert robot.got == ['r3', 'r2']
    now = 14.1
    robot.release()
    assert robot.got == ['r3', 'r2', 'r2']
    robot.is_told(Links(failures=1))
    assert robot.told[-1].data == {'missed': {'r2': 1}, 'late': {'r2': 2}, 'failures': 1}
    assert robot.hears('r2') == ['r2']


def test_what_a_robot_asks_itself_needs_no_radio() -> None:
    robot = Robot()
    robot.is_told(Links(loss={'r1': 1.0}, failures=1))
    assert robot.hears('r1', 'r2') == ['r1']


def test_a_real_robot_cannot_be_cut_off() -> None:
    assert Robot(is_simulated=False)._hear is None


def test_without_any_radio_clients_are_not_heard_and_get_the_newest_state_later() -> None:
    robot, sent, heard = Robot(), list[int](), list[int]()
    node: Any = SimpleNamespace(get_namespace=lambda: '/')
    publish = uplink.outgoing(node, SimpleNamespace(publish=sent.append, qos_profile=qos.STATE))
    hear = uplink.incoming(node, heard.append)
    robot.is_told(Links(offline={'r1': ()}))
    for act in (publish, hear):
        act(1)
        act(2)
    meanwhile = [*robot.hears('witness'), *sent]
    robot.is_told(Links())
    hear(3)
    assert (meanwhile, sent, heard) == ([], [2], [3])
