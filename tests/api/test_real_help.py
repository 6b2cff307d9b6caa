# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A person helps a robot, with robot processes on DDS."""

import array
import contextlib
import io
import json
import threading
import time

import PIL.Image
import pytest
from sensor_msgs.msg import CompressedImage, Image

from muster import Client
from muster.client import NoTeamError, NotFoundError, RefusedError
from muster.client.ros.ros_session import RosSession
from muster.core.types import ConfigurationError, TaskState
from muster.ros.base import qos

from .served_team import ASKS_FOR_HELP, PATIENCE_S, wait_for
from .test_real_controls import muster

pytestmark = [pytest.mark.ros, pytest.mark.team, pytest.mark.slow]


@contextlib.contextmanager
def camera(robot, message):
    is_over = threading.Event()
    with RosSession('camera', {}) as session:
        topic = f'/{robot}/camera/image_raw'
        publisher = session.node.create_publisher(type(message), topic, qos.SENSORS)

        def film():
            while not is_over.wait(0.2):
                publisher.publish(message)

        (thread := threading.Thread(target=film)).start()
        try:
            yield
        finally:
            is_over.set()
            thread.join()


def picture(team, robot):
    def look():
        with contextlib.suppress(NotFoundError):
            return PIL.Image.open(io.BytesIO(team.help_picture(robot).data))

    return wait_for(look, 'a picture')


def drive(team, robot, vy, has_arrived):
    """Hold the control until the robot has arrived, and let go without a word."""
    ticket, deadline = '', time.monotonic() + PATIENCE_S
    while not has_arrived():
        assert time.monotonic() < deadline
        with contextlib.suppress(NoTeamError, RefusedError):
            ticket = team.drive(robot, vy=vy, ticket=ticket).ticket


def test_a_person_looks_drives_and_answers_although_the_leader_and_its_server_die(serve):
    served = serve(prelude=ASKS_FOR_HELP)
    with served, Client() as watcher:
        leader = served.leader()
        robot = next(one for one in served.names if one != leader)
        urls = sorted(served.urls, key=lambda url: not url.endswith(f':{served.ports[leader]}'))

        def y():
            return watcher.status().robots[robot].pose.y

        with Client(urls, token=served.token) as team:
            place = {'r1': 'west', 'r2': 'middle'}[robot]
            task = team.submit('inspect', [place], robot=robot, duration_s=0.5)
            (asked,) = wait_for(team.help_requests, 'a request')
            assert (asked.robot, asked.reason) == (robot, 'the door is locked')
            with pytest.raises(NotFoundError, match='camera_topic'):
                team.help_picture(robot)
            blue = array.array('B', bytes((255, 0, 0)) * 160 * 120)
            with camera(robot, Image(height=120, width=160, encoding='bgr8', step=480, data=blue)):
                assert picture(team, robot).getpixel((9, 9)) == pytest.approx((0, 0, 255), abs=9)
            with pytest.raises(RefusedError):
                team.drive(robot, 0.1)
            team.answer_help(robot, 'take')
            drive(team, robot, 0.3, lambda: y() > 0.3)
            with pytest.raises(RefusedError):
                watcher.drive(robot, 0.1)

            served.kill(leader)
            wait_for(lambda: watcher.status().team.leader != leader, 'another leader')
            drive(team, robot, 0.3, lambda: y() > 0.9)
            team.estop(robot)
            with pytest.raises(RefusedError):
                team.drive(robot, 0.1)
            team.release_estop(robot)
            wait_for(lambda: team.status().robots[robot].is_fit, 'its release')
            assert [(one.id, one.helper) for one in team.help_requests()] == [(asked.id, 'wms')]
            team.answer_help(robot, 'retry', asked.id)
            assert (task.wait(PATIENCE_S).state, team.task(task.id).attempt) == (TaskState.DONE, 1)
            assert next(team.events('0', PATIENCE_S, kinds='help_driven')).data['by'] == 'wms'


def test_an_operator_helps_from_the_command_line_in_a_team_that_requires_signatures(serve):
    served = serve(['alpha'], served=0, prelude=ASKS_FOR_HELP)
    folder, png = served.folder, io.BytesIO()
    file = folder / 'team.yaml'
    keys = {'keys': 'team.keys', 'operators': 'team.operators'}
    file.write_text(json.dumps(json.loads(file.read_text()) | keys))
    muster(served, 'keys', 'create', str(folder / 'team.keys'), '--team', 'served')
    public = muster(served, 'operators', 'keygen', 'alice').strip()
    signers = str(folder / 'team.operators')
    muster(served, 'operators', 'grant', signers, 'alice', public, '--role', 'operator')
    PIL.Image.new('RGB', (1280, 720), 'red').save(png, 'PNG')
    shot = CompressedImage(format='png', data=array.array('B', png.getvalue()))
    with served, camera('r1', shot), Client() as team:
        wait_for(lambda: team.status().robots['r1'].is_fit, 'the robot')
        muster(served, 'submit', 'inspect', 'middle')
        (asked,) = wait_for(team.help_requests, 'a request')
        assert [one['id'] for one in json.loads(muster(served, 'assist', 'list', '--json'))] == [
            asked.id
        ]
        muster(served, 'assist', 'picture', 'r1', str(folder / 'seen.jpg'))
        with PIL.Image.open(folder / 'seen.jpg') as seen:
            assert seen.size == (640, 360)
        muster(served, 'assist', 'take', 'r1')
        with pytest.raises(ConfigurationError):  # this account has no key
            team.drive('r1', 0.1)
        muster(served, 'assist', 'drive', 'r1', '--left', '0.3', '--for', '2s')
        assert 0.1 < team.status().robots['r1'].pose.y < 1.0
        muster(served, 'assist', 'give-up', 'r1', '--id', asked.id)
        assert team.wait(asked.task_id, PATIENCE_S).state is TaskState.FAILED
