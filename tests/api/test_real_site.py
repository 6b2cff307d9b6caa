# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Changes of the site and results of tasks, with robot processes on DDS."""

import io
import json

import PIL.Image
import pytest
from sensor_msgs.msg import Image
from tests import forking

from muster import Client
from muster.client import NotFoundError, RefusedError
from muster.client.ros.ros_session import RosSession
from muster.client.transport import Closure
from muster.core.types import Schedule, SetSchedule, Stop, TaskSpec, TaskState
from muster.ros.base import qos

from .served_team import MUSTER, PATIENCE_S, WORLD, wait_for

pytestmark = [pytest.mark.ros, pytest.mark.team, pytest.mark.slow]
RENAMED = WORLD.replace('shelf_a_north', 'ward_7').replace('far', 'gate')
LARGER = RENAMED.replace('lanes: [', '  annex: {x: 6.0, y: 1.5}\nlanes: [[gate, annex], ')


def muster(served, *arguments, status=0):
    run = forking.run(
        [*MUSTER, *arguments], env=served.environment, capture_output=True, text=True, timeout=120
    )
    assert run.returncode == status, run.stderr
    return run.stdout + run.stderr * bool(status)


def await_version(number, *clients):
    """Wait until clients that did not make a change have heard of it."""
    wait_for(lambda: all(one.site().version == number for one in clients), f'version {number}')


@pytest.mark.sweep('real changes')
def test_a_team_switches_its_site_at_work_and_a_robot_that_was_away_catches_up(serve):
    served = serve(served=2)
    with served, Client() as team, Client(served.urls, token=served.token) as by_http:
        assert team.site().text == by_http.site().text == WORLD
        team.close_lane('west', 'shelf_a_north')
        rounds = TaskSpec(kind='go_to', stops=(Stop(place='far'),))
        team.request(SetSchedule('rounds', Schedule(name='rounds', spec=rounds, every_s=1e6)))
        look = team.submit('inspect', ['west'], duration_s=1000, robot='r1')
        later = team.submit('go_to', ['far'], earliest_start_in_s=3600)
        wait_for(lambda: team.task(look.id).state is TaskState.EXECUTING, 'its start')
        attempt, life = team.task(look.id).attempt, team.status().robots['r1'].incarnation

        shorter = WORLD.replace('  far: {x: 6.0, y: 0.0}\n', '').replace('[east, far], ', '')
        conflicts = by_http.apply_site(shorter, dry_run=True).conflicts
        assert [one.split(':')[0] for one in conflicts] == [later.id, 'schedule rounds']
        with pytest.raises(RefusedError, match=later.id):
            team.apply_site(shorter)
        with pytest.raises(RefusedError, match='line 5'):
            by_http.apply_site(WORLD.replace('x: 0.0, y: 0.0', 'x: 0.0, why: 0.0'))

        served.kill('r3')
        file = served.folder / 'larger.yaml'
        file.write_bytes(LARGER.replace('\n', '\r\n').encode('utf-16'))
        change = json.loads(muster(served, 'site', 'apply', str(file), '--json'))
        assert (change['version'], change['is_applied']) == (2, True)
        assert change['renames'] == {'far': 'gate', 'shelf_a_north': 'ward_7'}
        added = [one['name'] for one in change['differences'] if one['change'] == 'added']
        assert added == ['annex', 'annex to gate']
        await_version(2, team, by_http)
        assert by_http.closures() == [Closure('ward_7', 'west')]
        assert team.task(later.id).spec.stops[0].place == 'gate'
        assert team.schedules()[0].schedule.spec.stops[0].place == 'gate'
        assert 'annex' in [one.name for one in by_http.places()]
        assert not by_http.apply_site(LARGER).is_applied
        with pytest.raises(RefusedError):
            by_http.apply_site(RENAMED, base=1)
        assert team.task(look.id).attempt == attempt
        assert team.status().robots['r1'].incarnation == life

        served.start('r3')  # with its old world file, and no operator to fetch the new one from
        assert team.submit('go_to', ['annex'], robot='r3').wait(PATIENCE_S).state is TaskState.DONE
        assert team.status().robots['r3'].pose.y == pytest.approx(1.5, abs=0.3)
        old_name = team.submit('go_to', ['far'], robot='r3').wait(PATIENCE_S)
        assert (old_name.state, old_name.spec.stops[0].place) == (TaskState.DONE, 'gate')

        assert by_http.site(1).text == WORLD
        assert by_http.roll_back_site().version == by_http.site_versions()[-1].version == 3
        await_version(3, team)
        assert [(one.version, one.by) for one in team.site_versions()][::2] == [
            (1, ''),
            (3, 'wms'),
        ]
        assert muster(served, 'site', 'get') == WORLD
        assert team.closures() == [Closure('shelf_a_north', 'west')]
        assert team.task(later.id).spec.stops[0].place == 'far'
        assert not [one for one in team.alerts() if 'site' in one.code or 'differ' in one.code]


def test_the_picture_of_an_inspection_outlives_the_robot_that_took_it(serve):
    served = serve(served=1)
    red = Image(height=48, width=64, encoding='rgb8', step=192, data=bytes((255, 0, 0)) * 64 * 48)
    with served, Client() as team, Client(served.urls, token=served.token) as by_http:
        with RosSession('camera', {}) as camera:
            pictures = camera.node.create_publisher(Image, '/r3/camera/image_raw', qos.SENSORS)
            look = {'kind': 'inspect', 'stops': ['east'], 'duration_s': 1.0}
            steps = [look | {'parameters': {'picture': True}}, look]
            task = team.submit_mission(steps, robot='r3')
            wait_for(lambda: pictures.publish(red) or team.task(task.id).state.is_final, 'its end')
        wait_for(lambda: by_http.task(task.id).state.is_final, 'its end at the server')
        found = by_http.result(task.id)
        assert found == team.result(task.id)
        assert found.values == {'step_1': {'seen': []}, 'step_2': {'seen': []}}
        (file,) = found.files
        wait_for(lambda: [*served.folder.glob(f'r[12]/results/files/{file.sha256}')], 'a copy')
        served.kill('r3')
        data = wait_for(lambda: by_http.result_file(task.id, 'step_1.picture.jpg'), 'the file')
        picture = PIL.Image.open(io.BytesIO(data))
        assert (picture.size, picture.getpixel((9, 9))) == (
            (64, 48),
            pytest.approx((255, 0, 0), abs=3),
        )
        muster(served, 'result', task.id, '--save', str(served.folder / 'saved'))
        assert (served.folder / 'saved' / f'{task.id}.step_1.picture.jpg').read_bytes() == data
        fetched = f'r[12]/results/fetched/{file.sha256}'
        wait_for(lambda: len([*served.folder.glob(fetched)]) == 2, 'the marks of both holders')
        with pytest.raises(NotFoundError, match='step_1'):
            by_http.result_file(task.id, '../log')
