# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A client asks for failures from a simulator whose first answers are lost."""

import math

import pytest
from muster_msgs.srv import InjectFailure

from muster.client.ros import injector as module
from muster.client.ros.injector import Bite, Injector
from muster.runtime.faults.failures import Failure

pytestmark = pytest.mark.ros


class Simulator:
    def __init__(self, node, loses):
        self.loses, self.lost, self.injected = loses, 0, []
        service = node.create_service(InjectFailure, '/sim/inject_failure', self._serve)
        self._send, service.send_response = service.send_response, self._send_or_lose

    def _serve(self, request, response):
        if request.robot:
            self.injected.append(request.failure)
            response.accepted = response.has_bitten = True
            response.detail = request.failure
        return response

    def _send_or_lose(self, response, header):
        if self.lost < self.loses:
            self.lost += 1
        else:
            self._send(response, header)


@pytest.mark.parametrize('loses', [0, 1, 4])
def test_failures_are_injected_once_in_order_and_answered(wire, loses):
    simulator, injector, answers = Simulator(wire.node, loses), Injector(wire.node), []
    wire.until(lambda: injector.is_ready, 'the simulator')
    for failure in ('push', 'mend'):
        injector.inject(Failure('r1', failure), answers.append)
    wire.until(lambda: len(answers) == 2, 'both answers')
    assert simulator.lost == loses
    assert simulator.injected == ['push', 'mend']
    assert set(answers) == {Bite(True, True, 'push'), Bite(True, True, 'mend')}


def test_a_failure_that_was_given_up_is_not_injected_later(wire, monkeypatch):
    simulator, injector, answers = Simulator(wire.node, math.inf), Injector(wire.node), []
    wire.until(lambda: injector.is_ready, 'the simulator')
    with monkeypatch.context() as patch:
        patch.setattr(module, 'CONNECT_S', 0.5)
        injector.inject(Failure('r1', 'push'), answers.append)
    wire.until(lambda: answers and simulator.lost, 'a refusal')
    assert not answers[0].accepted

    simulator.loses = 0
    injector.inject(Failure('r1', 'mend'), answers.append)
    wire.until(lambda: len(answers) == 2, 'an answer')
    assert simulator.injected == ['mend']
