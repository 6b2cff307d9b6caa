# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The one line that CONTRIBUTING.md shows gives a task a field in every form."""

import subprocess
import sys
from pathlib import Path

import msgspec
import pytest

from muster.core.patches import revision_of
from muster.core.task_fields import FIELDS
from muster.core.types import TaskSpec

PROGRAM = r"""
import re, sys
from importlib.machinery import SourceFileLoader
from pathlib import Path

guide = Path('CONTRIBUTING.md').read_text().partition('### Add a field to tasks')[2]
line, end = re.search(r'```py\n(.*?)```', guide, re.S)[1], '\n\nclass Schedule('
unedited = SourceFileLoader.get_code
SourceFileLoader.get_code = lambda self, name: (
    compile(self.get_source(name).replace(end, f'    {line}{end}'), self.path, 'exec')
    if name == 'muster.core.types' else unedited(self, name)
)
sys.path.insert(0, 'tools')

import pytest
from reference.typed_fields import typed_fields
from muster.api.openapi import document
from muster.cli.main import cli
from muster.client import InvalidRequestError, RefusedError, wire
from muster.client.orders.reading import read_orders
from muster.core.patches import revision_of
from muster.core.types import Stop, Submit, TaskSpec
from muster.ros.base.requests import request_from_msg, request_to_msg
from muster.runtime.files.scenario_file import Arrival
from muster.scenarios.campaigns.arrivals import Spelling, read_arrivals
from muster.testing import VirtualTeam
from types import SimpleNamespace

with VirtualTeam() as team:
    client = team.client
    place = client.places()[0].name
    client.pause()

    def muster(*words):
        cli.main(words, obj=team.transport(), standalone_mode=False)

    def photos(number):
        return client.task(f'task_{number:04}').spec.photos

    client.submit('go_to', [place], photos=1)
    muster('submit', 'go_to', place, '--photos', '2')
    request = Submit('ros', TaskSpec(kind='go_to', stops=(Stop(place),), photos=3))
    client.request(request_from_msg(request_to_msg(request)))
    assert [photos(1), photos(2), photos(3)] == [1, 2, 3]

    before = client.task('task_0001').revision
    client.amend('task_0001', photos=4)
    muster('amend', 'task_0002', '--photos', '5')
    muster('amend', 'task_0003', '--without', 'photos')
    assert [photos(1), photos(2), photos(3)] == [4, 5, 0]
    assert client.task('task_0001').revision != before

    record = wire.record_of_task(client.task('task_0001'))
    assert record.spec['photos'] == wire.task_of_record(record).spec.photos == 4
    with pytest.raises(InvalidRequestError, match='photos'):
        client.submit('go_to', [place], photos=10)
    with pytest.raises(RefusedError, match='photos: 10'):
        client.request(Submit('many', TaskSpec(kind='go_to', stops=(Stop(place),), photos=10)))

for name in ('TaskModel', 'MissionModel', 'AmendmentModel'):
    assert document()['components']['schemas'][name]['properties']['photos']['maximum'] == 9

orders = Path(sys.argv[1]) / 'orders.csv'
orders.write_text('kind,place,photos\ngo_to,a,6\n')
assert read_orders(orders)[0].spec(0.0).photos == 6
(row,) = read_arrivals(orders, Spelling(['go_to'], SimpleNamespace(places={})), '')
assert Arrival(**row).spec(0.0).photos == 6

assert 'photos: int = 0' in typed_fields()
assert revision_of(TaskSpec(kind='go_to')) == sys.argv[2], 'stored logs hold revisions'
"""


@pytest.mark.slow
def test_the_example_of_the_guide(tmp_path):
    command = [sys.executable, '-c', PROGRAM, str(tmp_path), revision_of(TaskSpec(kind='go_to'))]
    result = subprocess.run(
        command, cwd=Path(__file__).parents[2], capture_output=True, text=True, timeout=300
    )
    assert result.returncode == 0, result.stderr


def test_only_the_fields_that_the_team_sets_are_not_declared_for_users():
    assert set(TaskSpec.__struct_fields__) - set(FIELDS) == {'first_step', 'once', 'keeps_load'}
    assert {one.qualifies for one in FIELDS.values()} <= {'', *FIELDS}


def test_a_form_can_get_the_declarations_as_json():
    fields = msgspec.json.decode(msgspec.json.encode(FIELDS))
    facts = ('key', 'kind', 'default', 'least', 'most', 'unit', 'amending')
    assert {name: [fields[name][x] for x in facts] for name in ('priority', 'deadline_s')} == {
        'priority': ['priority', 'count', 100, 0, 255, '', 'keeps_running'],
        'deadline_s': ['deadline', 'moment', 0, 0, 1e12, 's', 'restarts'],
    }
