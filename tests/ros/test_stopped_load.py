# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot's real process is stopped, and then killed, while its body carries a load."""

import json
from concurrent.futures import ThreadPoolExecutor

import pytest
from lone_body import Body, Hands

from muster import Client
from muster.client import OutcomeUnknownError
from muster.core.types import Pose2D

pytestmark = [pytest.mark.ros, pytest.mark.slow]


def test_a_stopped_robot_keeps_its_load_also_when_its_process_restarts(robots, wire, tmp_path):
    def ask(request, *arguments):
        answer = pool.submit(request, *arguments)
        wire.until(answer.done, 'an answer')
        return answer.result()

    def is_released():
        """The client discovers the new process by itself, at times seconds after this node."""
        try:
            return ask(client.release_estop, 'r1').done == ('r1',)
        except OutcomeUnknownError:
            return False

    def grips():
        return [json.loads(line)[0] for line in log.read_text().splitlines()]

    log, body = tmp_path / 'grips.jsonl', Body(wire.node, 'r1', Pose2D(0.0, 0.0))
    log.touch()
    Hands(wire.node, 'r1', body, log)
    robots.only('r1')
    with robots.team_file.open('a') as file:
        file.write('\n  carry_parcel: {stops: [2, 2]}\n')
    robots.start('r1')
    wire.until(lambda: wire.team is not None and wire.team.robots[0].is_fit, 'a fit robot')
    with ThreadPoolExecutor(1) as pool, Client() as client:
        ask(client.submit, 'carry_parcel', ['west', 'east'])
        wire.until(lambda: grips() and body.pose.x > 0.8, 'a walk with the load')
        ask(client.estop, 'r1')
        wire.until_told('execution_ended')
        assert wire.stays(lambda: grips() == [True] and not body.is_moving, 1.0)

        robots.kill('r1')
        robots.start('r1')
        commands = len(body.commands)
        wire.until(lambda: len(body.commands) > commands + 30, 'the commands of the new process')
        assert grips() == [True] and not body.is_moving

        wire.until(is_released, 'a release')
        wire.until(lambda: body.is_moving, 'the work to go on')
