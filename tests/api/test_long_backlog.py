# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A team with `lan` timing has a long list of orders, takes more, and works on them."""

from __future__ import annotations

import time
from pathlib import Path

import pytest
from muster_msgs.msg import TaskRequest, TaskResponse, TeamStatus

from muster.client.ros.ros_session import RosSession
from muster.core.coordinator.base.replica import Boot, encode_records
from muster.core.ledger.commands import SubmitTask
from muster.core.ledger.ledger import Ledger
from muster.core.raft.config import RaftConfig
from muster.core.raft.membership import Membership
from muster.core.raft.messages import Entry, HardState, Snapshot
from muster.core.types import Stop, Submit, TaskSpec
from muster.ros.base import names, qos
from muster.ros.base.requests import request_to_msg
from muster.runtime.storage.wal import WriteAheadLog

from .served_team import ServedTeam

pytestmark = [pytest.mark.ros, pytest.mark.team, pytest.mark.soak, pytest.mark.timeout(600)]
WAITING, WINDOW = 99_000, 100
"""The default limit is 100,000 open tasks."""
MORE = 600
"""Orders that are sent to the running team. It takes a snapshot among them."""
PLACES = ('west', 'middle', 'east', 'far')


def spec_of(number: int) -> TaskSpec:
    return TaskSpec(kind='go_to', stops=(Stop(place=PLACES[number % len(PLACES)]),))


def write_logs(team: ServedTeam) -> None:
    """Give each robot a ledger with the waiting tasks, and a log that is nearly full."""
    ledger, voters = Ledger(), tuple(team.names)
    for number in range(WAITING):
        ledger.apply(SubmitTask(f'earlier {number}', spec_of(number), time.time() - 60.0))
    snapshot = Snapshot(1, 1, Membership(voters, ()), ledger.encode())
    entries = (Entry(index, 1) for index in range(2, RaftConfig.compact_every - MORE // 2))
    records = encode_records((Boot(1), snapshot, HardState(1, ''), *entries))
    for name in voters:
        with WriteAheadLog(team.folder / name / 'log', f'served/{name}') as log:
            log.checkpoint(records)


def test_a_backlog_at_the_default_limit_causes_no_election(tmp_path: Path, domain_id: int) -> None:
    """A bare node sends them: a client would spend its time on reading the list of tasks."""
    answered: set[str] = set()
    told: list[TeamStatus] = []
    team = ServedTeam(tmp_path, domain_id, served=0, timing='lan')
    write_logs(team)
    with team:
        environment = {name: value for name, value in team.environment.items() if 'ROS_' in name}
        with RosSession('orders', environment) as session:
            node = session.node
            requests = node.create_publisher(TaskRequest, names.TASK_REQUESTS, qos.REQUESTS)
            node.create_subscription(TeamStatus, names.TEAM_STATUS, told.append, qos.STATE)
            node.create_subscription(
                TaskResponse,
                names.TASK_RESPONSES,
                lambda answer: answered.add(answer.request_id),
                qos.REQUESTS,
            )
            assert session.spin_until(
                lambda: told and sum(one.is_fit for one in told[-1].robots) == len(team.names), 90
            )
            term = told[-1].term
            for first in range(0, MORE, WINDOW):
                orders = (Submit(f'order {n}', spec_of(n)) for n in range(first, first + WINDOW))
                window = {one.request_id: request_to_msg(one) for one in orders}
                while missing := window.keys() - answered:
                    for request_id in missing:
                        requests.publish(window[request_id])
                    session.spin_until(lambda missing=missing: missing <= answered, 5.0)
                print(round(time.monotonic()), told[-1].tasks_pending, told[-1].term)
            done = told[-1].tasks_done
            assert session.spin_until(lambda: told[-1].tasks_done >= done + 30, 120.0)
            print(round(time.monotonic()), told[-1].tasks_pending, told[-1].term)
            assert told[-1].tasks_pending >= WAITING
            assert told[-1].term == term
