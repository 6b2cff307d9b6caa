# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A team is recorded, its recorder killed, and the recording played as if it were the team."""

import json

import pytest
from rosbags.highlevel import AnyReader
from tests.waiting import wait_until

from muster.client.ros.live_runs import LiveRuns
from muster.dashboard.recording.folder import files_in, said_in

pytestmark = pytest.mark.ros

DEADLINE_S = 60.0


def has_heard(folder, topic):
    return files_in(folder) and any(said.channel.topic == topic for said in said_in(folder))


@pytest.mark.team
@pytest.mark.slow
def test_a_killed_recording_is_mended_and_played(start, elsewhere, tmp_path):
    muster = start()
    folder = tmp_path / 'recording'
    with muster.begin('record', str(folder)) as recorder:
        wait_until(lambda: has_heard(folder, '/team/status') and has_heard(folder, '/g1_2/status'))
        wait_until(lambda: has_heard(folder, '/team/markers'), 'a map without a dashboard')
        muster('submit', 'inspect', 'shelf_a_north')
        wait_until(lambda: has_heard(folder, '/team/events'))
        recorder.kill()
    mended = muster('record', str(folder), '--mend', '--json')
    assert json.loads(mended.stdout) == {'mended': list(map(str, files_in(folder)))}
    with AnyReader(files_in(folder)) as reader:
        told = [
            reader.deserialize(data, one.msgtype)
            for one, _, data in reader.messages()
            if one.topic == '/team/events'
        ]
    assert [(one.kind, one.task_id, one.sequence) for one in told] == [
        ('task_submitted', 'task_0001', 1)
    ]

    answers = []
    with elsewhere.begin('replay', str(folder), '--speed', '0.2') as player:
        wait_until(
            lambda: answers.append(elsewhere('status', '--json')) or not answers[-1].returncode
        )
        status = json.loads(answers[-1].stdout)
        assert (status['team'], status['leader'], status['term']) == ('fake', 'g1_1', 3)
        player.terminate()
        assert player.wait(DEADLINE_S) == 0


def test_a_recording_ends_with_the_signal_and_is_not_played_into_a_team(start, tmp_path):
    muster = start()
    folder = tmp_path / 'recording'
    with muster.begin('record', str(folder), '--json') as recorder:
        wait_until(lambda: has_heard(folder, '/team/status'))
        recorder.terminate()
        told = json.loads(recorder.stdout.read())
        assert recorder.wait(DEADLINE_S) == 0
    assert told['folder'] == str(folder)
    assert told['messages'] == len(list(said_in(folder))) > 0
    assert told['files'] == 1

    (run,) = LiveRuns(tmp_path / 'muster').all()
    played = muster(
        *('replay', str(folder)), ROS_DOMAIN_ID=str(run.domain_id), XDG_RUNTIME_DIR=str(folder)
    )
    assert played.returncode == 2
    assert 'where a team is at work' in played.stderr
