# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the team is asked when something is in the way, and what is then said of it."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from types import SimpleNamespace
from typing import Any

import pytest
from builtin_interfaces.msg import Time
from muster_msgs.msg import TaskRequest, TaskResponse, TeamStatus
from rclpy.serialization import deserialize_message

from muster.ros.base.requests import request_from_msg
from muster.runtime.access.signers import UNSIGNED, Role, Signer, Verifier, write_signers
from muster.runtime.access.signing_key import create_key
from muster.runtime.faults.failures import Failure
from muster_sim.ros.passage_port import PassagePort
from muster_sim.scene.passages import Passages
from muster_sim.simulation_setup import RobotStart, Setup
from muster_sim.verdict import Verdict
from muster_sim.world import World

from .stage import warehouse

pytestmark = [pytest.mark.physics, pytest.mark.real_time]

LANE = ('shelf_a_north', 'north_mid')


class Team:
    """One robot that sees the lane, and a leader who does what it is asked."""

    def __init__(self) -> None:
        self.asked: list[bool] = []
        """Whether each request was to close a lane."""
        self._answer: Any = None
        self._open: list[TaskRequest] = []
        node: Any = SimpleNamespace(
            create_publisher=lambda *_: SimpleNamespace(publish=self._open.append),
            create_subscription=lambda kind, topic, callback, *_, **__: setattr(
                self, '_answer', callback
            ),
        )
        start = RobotStart('one', (-4.8, 3.4, 0.0), tier='kinematic')
        self._state = World(Setup(warehouse(), (start,))).snapshot()
        passages = Passages(warehouse())
        self._port = PassagePort(node, ('one',), passages, node, lambda request: None)
        self.pass_time(0.0)

    def pass_time(self, seconds: float) -> None:
        self._state = replace(self._state, time_s=self._state.time_s + seconds)
        self._port.tick(self._state)
        while self._open:
            request = self._open.pop(0)
            self.asked.append(request.operation == TaskRequest.CLOSE_LANE)
            self._answer(TaskResponse(request_id=request.request_id, accepted=True))

    def block(self, failure: str, lasts_s: float) -> Verdict:
        wanted = Failure('one', failure, lane=LANE, duration_s=lasts_s)
        with ThreadPoolExecutor(1) as other:
            verdict = other.submit(self._port.block, wanted, 10.0)
            while not verdict.done():
                self.pass_time(0.0)
            return verdict.result()


def test_a_lane_stays_closed_until_all_that_blocks_it_is_gone() -> None:
    team = Team()
    for failure, lasts_s in (('blocked_aisle', 5.0), ('jammed_door', 9.0)):
        verdict = team.block(failure, lasts_s)
        assert verdict.has_bitten, verdict.detail
    team.pass_time(6.0)
    assert team.asked == [True]
    team.pass_time(6.0)
    assert team.asked == [True, False]


def test_a_team_that_requires_signatures_gets_them(tmp_path, monkeypatch) -> None:
    monkeypatch.setenv('MUSTER_OPERATOR_KEY', str(tmp_path / 'key'))
    signer = Signer(Role.OPERATOR, create_key(tmp_path / 'key', 'alice').public_key)
    write_signers(tmp_path / 'list', {'alice': signer})
    verifier, sent, hear = Verifier(tmp_path / 'list', 'lab'), [], {}
    node: Any = SimpleNamespace(
        create_publisher=lambda *_: SimpleNamespace(publish=sent.append),
        create_subscription=lambda kind, topic, callback, *_, **__: hear.update({kind: callback}),
    )
    port = PassagePort(node, ('one',), Passages(warehouse()), node, lambda request: None)
    state = Team()._state
    monkeypatch.setattr('muster_sim.ros.passage_port.AGAIN_S', 0.0)
    monkeypatch.setattr(port, '_known_to_be_blocked', lambda state: frozenset({LANE}))
    port.tick(state)
    hear[TaskResponse](TaskResponse(request_id=sent.pop().request_id, reason=UNSIGNED))
    hear[TeamStatus](TeamStatus(team='lab', stamp=Time(sec=500)))
    port.tick(state)
    signed = sent.pop()
    content, signature = bytes(signed.request), bytes(signed.signature)
    request = request_from_msg(deserialize_message(content, TaskRequest))
    at_ms = signed.signed_at_ms
    assert not verifier.request_refusal(request, content, signed.team, at_ms, signature, 501.0)
    hear[TaskResponse](TaskResponse(request_id=request.request_id, accepted=True))
    port.tick(state)
    assert request.is_closed and not sent
