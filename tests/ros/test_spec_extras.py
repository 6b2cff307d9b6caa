# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What TaskSpec.msg has no fields for travels in its parameters, and comes back unchanged."""

import json

import pytest
from muster_msgs import msg as ros
from rclpy.serialization import deserialize_message, serialize_message

from muster.core.model_versions import ModelFile, RolloutPlan, Version
from muster.core.types import (
    Check,
    Confirm,
    Interrupt,
    Pose2D,
    RemoveSchedule,
    Schedule,
    SetSchedule,
    StartRollout,
    SteerRollout,
    Step,
    Stop,
    Submit,
    TaskSpec,
)
from muster.ros.base.requests import request_from_msg, request_to_msg

STEPS = (Step(kind='go_to', stops=(Stop(pose=Pose2D(1.5, 2.0, 0.0, 'L2')),)), Step(kind='confirm'))
MISSION = TaskSpec(kind='mission', steps=STEPS, on_cancel=STEPS[:1], labels={'Größe': '"\0\\'})
PARAMETERS = ('', '{}', '{"a": 1}', '{ "a":1.50 }', '[1]', 'no JSON', '{"_muster": 1, "é": 2}')


@pytest.mark.parametrize(
    'asked',
    [
        Submit('q', MISSION),
        *(Submit('q', TaskSpec(kind='k', robot='r1', parameters=text)) for text in PARAMETERS),
        Check('q', MISSION, 'other'),
        Confirm('q', 'task_0001'),
        Interrupt('q', 'task_0001'),
        Interrupt('q', 'task_0001', is_interrupted=False),
        SetSchedule(
            'q', Schedule(name='n', spec=MISSION, cron='0 6 * * *', time_zone='Asia/Seoul')
        ),
        RemoveSchedule('q', 'n'),
        SteerRollout('q', 'walk', 'promote'),
        StartRollout(
            'q', RolloutPlan(ladder='w', version=Version('v', (ModelFile('a', 1, 'b', 'c'),)))
        ),
    ],
)
def test_a_request_arrives_as_it_was_sent(asked):
    message = deserialize_message(serialize_message(request_to_msg(asked)), ros.TaskRequest)
    assert request_from_msg(message) == asked


def test_a_program_of_an_earlier_release_still_finds_the_skills_parameters():
    spec = TaskSpec(kind='k', parameters='{"parcel": "p"}', labels={'order': '7'})
    assert json.loads(request_to_msg(Submit('q', spec)).spec.parameters)['parcel'] == 'p'


def test_a_misspelt_field_is_refused_and_not_ignored():
    spec = ros.TaskSpec(kind='k', parameters='{"_muster": {"robt": "r1"}}')
    assert 'robt' in request_from_msg(ros.TaskRequest(request_id='q', spec=spec))
