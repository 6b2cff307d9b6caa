# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""An integrator's program, with the package that openapi-python-client generates."""

import importlib
import json
import pkgutil
import sys
from datetime import datetime, timedelta, timezone

from muster_client import AuthenticatedClient, models
from muster_client.api import default

api = {
    one.name: importlib.import_module(f'{default.__name__}.{one.name}')
    for one in pkgutil.iter_modules(default.__path__)
}
client = AuthenticatedClient(sys.argv[1], sys.argv[2], raise_on_unexpected_status=True)


def call(operation, *path, **arguments):
    answer = api[operation].sync(*path, client=client, **arguments)
    assert not isinstance(answer, models.Problem), answer
    return answer


later = datetime.now(timezone.utc) + timedelta(hours=1)
work = models.TaskModel(kind='go_to', stops=['west'], robot='r1', retries=5, earliest_start=later)
task_id = call('submit_task', body=work, idempotency_key='PO/2027/py').task_id
revision = call('get_task', task_id).revision
call('amend_task', task_id, body=models.AmendmentModel(priority=200), if_match=revision)
stale = api['amend_task'].sync(
    task_id, client=client, body=models.AmendmentModel(priority=1), if_match=revision
)
start = models.LedgerPatch(
    type_=models.LedgerPatchType.PATCH,
    request_id='py-now',
    task_id=task_id,
    spec=models.AmendmentModel(earliest_start=None),
)
batch = call('send_batch', body=models.LedgerBatch([start]))
task = call('get_task', task_id, wait_s=30)

steps = [models.StepModel(kind='go_to', stops=[models.PoseModel(x=0.1, y=0.0)], duration_s='1s')]
mission = call('submit_mission', body=models.MissionModel(steps=steps, deadline='1d'))
call('get_task', mission.task_id, wait_s=30)
recurring = models.TaskModel(kind='go_to', stops=[models.PlaceModel('east')], deadline='2h')
call('set_schedule', 'daily', body=models.RecurrenceModel(task=recurring, cron='@daily'))
for name in ('list_tasks', 'list_schedules', 'get_models', 'get_time'):
    call(name)
call('list_events', cursor='0')
call('explain_task', task_id)
call('remove_schedule', 'daily')
call('stop_robots')
call('release_robots')
seen = {
    'task': [task.state, task.spec.priority, task.spec.robot, task.spec.retries],
    'stale': stale.status,
    'batch': [one.accepted for one in batch.responses],
    'by': call('list_actions', id=[task_id]).actions[0].by,
    'leader': call('get_team').team.leader,
}
sys.stdout.write(json.dumps(seen))
