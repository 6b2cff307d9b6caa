# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Saved jobs, which the team's ledger keeps."""

import json

import pytest
from tests.virtual_hall import WORLD

from muster.core.hierarchy.restored_ledger import restored_ledger
from muster.core.ledger.ledger import Ledger

ROUND = {'kind': 'go_to', 'stops': ['a', 'b'], 'deadline_in_s': 600}


def test_a_job_makes_no_task_until_its_task_is_posted(server, call):
    assert call('PUT', '/jobs/Morning round', {'task': ROUND}).ok
    assert call('PUT', '/jobs/x', {'task': ROUND | {'deadline': '2031-01-01'}}).status_code == 400
    (job,) = call('GET', '/jobs').json()['jobs']
    assert (job['name'], server.team.client.tasks()) == ('Morning round', [])
    assert call('POST', '/tasks', job['task']).status_code == 201
    (task,) = server.team.client.tasks()
    assert task.spec.deadline_s == pytest.approx(task.submitted_at + 600, abs=1.0)
    assert [call('DELETE', '/jobs/Morning round').status_code for _ in range(2)] == [200, 404]


@pytest.mark.parametrize('hall', [{'squads': 'aaa'}])
def test_jobs_follow_a_rename_and_outlast_the_leader_a_snapshot_and_a_restore(server):
    team, client = server.team, server.team.client
    client.save_job('round', ROUND)
    renamed = json.dumps(WORLD).replace('"b"', '"bay"')
    assert client.apply_site(renamed).is_applied
    team.switch_off(old := team.leader)
    team.run_until(lambda: team.leader not in ('', old))
    (job,) = client.jobs()
    assert [stop.place for stop in job.spec.stops] == ['a', 'bay']
    copy = Ledger()
    copy.restore(team.simulation.ledger.encode())
    assert restored_ledger(copy, (), team.now).jobs == (job,)
