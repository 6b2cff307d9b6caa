# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A list that is joined from cached bytes reads back as the list itself."""

import msgspec
import pytest
from muster_msgs.msg import TaskArray
from rclpy.serialization import deserialize_message

from muster.core.ledger.task import Task
from muster.core.types import Stop, TaskSpec, TaskState
from muster.ros.base.conversions import task_to_msg
from muster.ros.coordinator.task_list import TaskBytes, can_join, joined


@pytest.mark.parametrize('leader', ['r' * length for length in range(9)])
def test_joined_tasks_of_any_length_are_read_back(leader):
    cache = TaskBytes()
    specs = (TaskSpec(kind='ü' * n, stops=(Stop(place='p' * n),) * (n % 3)) for n in range(12))
    tasks = [Task(id=f't{n}', request_id='r' * n, spec=spec) for n, spec in enumerate(specs)]
    cache.of(tasks[5])
    tasks[5] = msgspec.structs.replace(tasks[5], state=TaskState.DONE)
    data = joined(TaskArray(leader=leader, term=3), tasks[0], list(map(cache.of, tasks[1:])))
    whole = TaskArray(leader=leader, term=3, tasks=list(map(task_to_msg, tasks)))
    assert deserialize_message(data, TaskArray) == whole
    assert can_join()
