# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The operator's computer: sends requests until they are answered, and tells the test over a pipe
what it hears of the team."""

from __future__ import annotations

import sys
import time
from multiprocessing.connection import Connection
from typing import Any

from muster.client.ros.observer import TeamObserver
from muster.client.ros.request_desk import RequestDesk
from muster.client.ros.requester import Requester
from muster.client.ros.ros_session import RosSession
from muster.core.types import Request, Response, RobotId
from muster.invariants.record import REQUEST_ANSWERED, REQUEST_SENT, Record

SLICE_S = 0.02


def main(pipe: Connection, robots: list[RobotId]) -> None:
    desk = RequestDesk()
    operations: dict[str, str] = {}
    with RosSession('operator', {}) as session:

        def note(kind: str, request_id: str, **fields: Any) -> None:
            operation = operations[request_id]
            data = {'request_id': request_id, 'operation': operation, **fields.pop('data', {})}
            now, steady = session.now(), time.monotonic()
            pipe.send(Record(at=now, steady=steady, kind=kind, data=data, **fields))

        def sent(request: Request, is_repeat: bool) -> None:
            note(REQUEST_SENT, request.request_id, data={'is_repeat': is_repeat})

        def answered(response: Response, robot: RobotId) -> None:
            if desk.answered(response):
                data = {'accepted': response.accepted, 'answered_by': robot}
                note(REQUEST_ANSWERED, response.request_id, task_id=response.task_id, data=data)

        observer = TeamObserver(session.node, robots, hears_past=True)
        observer.hear_records(pipe.send)
        observer.hear_responses(answered)
        requester = Requester(session.node, desk, sent)
        told: dict[str, object] = {}
        while True:
            session.spin(SLICE_S)
            while pipe.poll():
                request = pipe.recv()
                operations[request.request_id] = type(request).__name__.lower()
                desk.ask(request)
            requester.work()
            for name, value in {
                'team': observer.team,
                'tasks': observer.tasks,
                **observer.robots,
            }.items():
                if told.get(name) is not value:
                    told[name] = value
                    pipe.send((name, value))


if __name__ == '__main__':
    main(Connection(int(sys.argv[1])), sys.argv[2:])
