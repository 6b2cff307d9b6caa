# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0


"""Actions and services as skills: a real robot process, and a real server in another process."""

from __future__ import annotations

import json
import signal
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from lone_body import Body
from muster_msgs.msg import Stop, Task, TaskRequest, TaskSpec
from std_srvs.srv import SetBool
from tests import forking
from wire import RobotProcesses, Wire

pytestmark = [pytest.mark.ros, pytest.mark.slow]

SKILLS = """
  grasp:
    stops: [1, 2]
    ros:
      action: grasp
      type: muster_msgs/action/ExecuteTask
      goal: {task_id: $parameters.object, attempt: 7, spec: {stops: [{place: $place}]}}
      progress_range: [0, 100]
      activity: activity
      cmd_vel: arm_cmd_vel
  glance:
    stops: [1, 1]
    ros:
      action: grasp
      type: muster_msgs/action/ExecuteTask
      goal: {task_id: endless, spec: {stops: [{place: $place}]}}
      timeout_s: 0.5
  light:
    stops: [0, 0]
    ros: {service: lamp, type: std_srvs/SetBool, goal: {data: $parameters.lit}}
"""


class Site:
    def __init__(self, robots: RobotProcesses, wire: Wire, body: Body) -> None:
        self.robots, self.wire, self.body = robots, wire, body
        self.log = robots.data / 'server.log'
        self.log.touch()

    def start_server(self) -> None:
        program = Path(__file__).with_name('arm_server.py')
        self.server = forking.Popen([sys.executable, program, self.log])

    def kill_server(self) -> None:
        self.server.kill()
        self.server.wait()

    def events(self, kind: str) -> list[Any]:
        events = map(json.loads, self.log.read_text().split('\n')[:-1])
        return [one[1:] for one in events if one[0] == kind]

    def task(self, name: str) -> Task:
        tasks = self.wire.tasks.tasks if self.wire.tasks else ()
        return next((one for one in tasks if one.request_id == name), Task())

    def submit(self, name: str, kind: str, *places: str, **parameters: Any) -> None:
        stops = [Stop(place=place) for place in places]
        spec = TaskSpec(kind=kind, stops=stops, retries=0, parameters=json.dumps(parameters))
        request = TaskRequest(request_id=name, spec=spec)
        # A robot that has just started may not hear the first one.
        timer = self.wire.node.create_timer(0.1, lambda: self.wire.requests.publish(request))
        self.wire.until(lambda: self.task(name).id, f'the task {name}')
        timer.cancel()

    def result(self, name: str) -> tuple[int, str]:
        self.wire.until(lambda: self.task(name).state >= Task.DONE, f'the end of {name}')
        return self.task(name).state, self.task(name).detail

    def begin(self, name: str, order: str = 'endless') -> None:
        before = len(self.events('started'))
        self.submit(name, 'grasp', 'west', object=order)
        self.until('started', before + 1)
        self.wire.until(lambda: self.wire.status['r1'].activity == 'closing', 'feedback')

    def cancel(self, name: str) -> None:
        request = TaskRequest(request_id=f'no {name}', operation=TaskRequest.CANCEL)
        request.task_id = self.task(name).id
        self.wire.requests.publish(request)

    def until(self, kind: str, count: int) -> None:
        self.wire.until(lambda: len(self.events(kind)) >= count, f'{count} times {kind}')

    def estop(self, is_pulled: bool) -> None:
        client = self.wire.node.create_client(SetBool, '/r1/estop')
        self.wire.call(client, SetBool.Request(data=is_pulled))


@pytest.fixture
def site(robots: RobotProcesses, wire: Wire, bodies: dict[str, Body]) -> Iterator[Site]:
    robots.only('r1')
    robots.team_file.write_text(robots.team_file.read_text() + SKILLS)
    one = Site(robots, wire, bodies['r1'])
    one.start_server()
    try:
        robots.start('r1')
        wire.until(lambda: wire.team and wire.requests.get_subscription_count(), 'a leader')
        wire.until(lambda: 'r1' in wire.status and wire.status['r1'].is_fit, 'a fit robot')
        yield one
    finally:
        one.kill_server()


def test_work_is_done_once_although_the_answers_of_its_server_are_lost(site: Site) -> None:
    answers = ['send_goal_response', 'send_result_response']
    for answer in answers:
        site.log.with_name(answer).touch()
    site.submit('a', 'grasp', 'west', object='cup')
    assert site.result('a') == (Task.DONE, 'about cup')
    assert site.events('lost') == [[answer] for answer in answers]
    assert site.events('started') == [['cup', 'west', 7]]


def test_a_server_performs_tasks_and_stops_whenever_they_end(site: Site) -> None:
    wire = site.wire
    site.submit('a', 'grasp', 'west', object='cup')
    assert site.result('a') == (Task.DONE, 'about cup')
    assert site.events('started') == [['cup', 'west', 7]]
    site.submit('b', 'grasp', 'west', object='slippery')
    site.submit('c', 'light', lit=True)
    site.submit('d', 'light', lit=False)
    site.submit('e', 'light', lit='bright')
    assert site.result('c') == (Task.DONE, 'lamp')
    for name, words in (('b', 'about slippery'), ('d', 'lamp'), ('e', 'goal.data')):
        state, detail = site.result(name)
        assert state == Task.FAILED
        assert words in detail

    site.begin('f')
    assert wire.status['r1'].progress == pytest.approx(0.75)
    wire.until(lambda: site.body.commands[-1].angular.z == 0.25, "the server's velocity")
    site.estop(True)
    site.until('cancelled', 1)
    wire.until(lambda: site.body.commands[-1].angular.z == 0.0, 'a standing body')
    started = len(site.events('started'))
    site.estop(False)
    site.until('started', started + 1)
    site.cancel('f')
    site.until('cancelled', 2)

    site.submit('late', 'glance', 'west')
    state, detail = site.result('late')
    assert (state, '0.5 s' in detail) == (Task.FAILED, True)
    site.until('cancelled', 3)

    site.begin('g')
    assert site.robots.kill('r1') == -signal.SIGKILL
    site.until('cancelled', 4)


def test_a_server_that_does_not_obey_keeps_its_task_from_others(site: Site) -> None:
    wire = site.wire
    site.begin('a', 'stubborn')
    site.estop(True)
    site.until('refused', 1)
    site.estop(False)
    wire.until(lambda: 'has not stopped' in wire.status['r1'].unfit_reason, 'an unfit robot')
    assert (site.task('a').state, site.task('a').attempt) == (Task.EXECUTING, 1)
    site.log.with_name('obey').touch()
    site.until('cancelled', 1)
    site.until('started', 2)
    assert not site.robots.has_ended('r1')


def test_a_restarted_robot_is_unfit_until_its_old_goal_has_ended(site: Site) -> None:
    wire = site.wire
    site.begin('a', 'stubborn')
    site.robots.kill('r1')
    site.until('refused', 1)
    site.robots.start('r1')
    wire.until(lambda: 'earlier goal' in wire.status['r1'].unfit_reason, 'an unfit robot')
    site.log.with_name('obey').touch()
    site.until('cancelled', 1)
    wire.until(lambda: wire.status['r1'].is_fit, 'a fit robot')


def test_the_goal_of_a_frozen_robot_is_cancelled(site: Site) -> None:
    site.begin('a')
    site.robots.signal('r1', signal.SIGSTOP)
    site.until('cancelled', 1)


def test_a_lapse_repeats_only_a_goal_that_it_has_cancelled(site: Site) -> None:
    site.robots.stop('r1')
    lapse = f"""
from pathlib import Path
from muster.execution.authority import Authority
renew, flag = Authority.renew, Path({str(site.log.with_name('lapse'))!r})
Authority.renew = lambda self, now, left: renew(self, now, 0.0 if flag.exists() else left)
"""
    site.robots.start('r1', prelude=lapse)
    site.wire.until(lambda: site.wire.status['r1'].process_id == site.robots.pid('r1'), 'restart')
    site.wire.until(lambda: site.wire.status['r1'].lease_remaining_s > 0, 'a lease')
    site.begin('a')
    wire, (flag, slow, succeed) = site.wire, map(site.log.with_name, ('lapse', 'slow', 'succeed'))

    def resume(count: int) -> None:
        wire.until(lambda: wire.kinds().count('execution_suspended') == count, 'a suspension')
        flag.unlink()

    flag.touch()
    site.until('cancelled', 1)
    resume(1)
    site.until('started', 2)
    wire.until_told('execution_resumed')
    site.cancel('a')
    site.until('cancelled', 2)

    slow.touch()
    site.submit('b', 'light', lit=True)
    site.until('switched', 1)
    flag.touch()
    wire.until(lambda: 'leader' in wire.status['r1'].activity, 'a waiting robot')
    slow.unlink()
    resume(2)
    assert site.result('b') == (Task.DONE, 'lamp')

    site.begin('c', 'stubborn')
    flag.touch()
    site.until('refused', 1)
    succeed.touch()
    resume(3)
    assert site.result('c')[0] == Task.DONE
    assert (len(site.events('started')), len(site.events('switched'))) == (3, 1)
    assert [site.task(name).attempt for name in 'abc'] == [1, 1, 1]


def test_the_robot_walks_to_each_stop_and_outlives_a_restart_of_the_server(site: Site) -> None:
    site.begin('a')
    site.kill_server()
    site.start_server()
    site.until('started', 2)
    site.cancel('a')
    site.submit('b', 'grasp', 'west', 'middle', object='cup')
    assert site.result('b')[0] == Task.DONE
    assert [one[1] for one in site.events('started')[-2:]] == ['west', 'middle']
    assert site.body.pose.x == pytest.approx(2.0, abs=0.3)
