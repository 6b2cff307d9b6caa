# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Every reader of a user's file refuses what is beyond the limits of docs/reference/limits.md."""

import os
import re
import sys
import tracemalloc
import zipfile
from pathlib import Path

import pytest

import muster
from muster.client.orders.reading import read_orders
from muster.core.types import ConfigurationError, StorageError
from muster.invariants.record import read_history
from muster.models.serving.ladder_file import read_ladder
from muster.models.serving.training_file import read_training
from muster.runtime.access.key_file import read_keys
from muster.runtime.access.operators import OperatorsFile
from muster.runtime.access.signers import read_signers
from muster.runtime.access.webhooks import WebhooksFile
from muster.runtime.backup.file import reading
from muster.runtime.equipment_file import read_equipment
from muster.runtime.files.gait_file import read_gait
from muster.runtime.files.health_file import read_health
from muster.runtime.files.limits import MAX_BYTES
from muster.runtime.files.robots.model_file import read_model
from muster.runtime.files.robots.urdf import Urdf
from muster.runtime.files.scenario_file import read_scenario
from muster.runtime.files.team_file import read_team
from muster.runtime.files.weights_file import read_weights
from muster.runtime.files.world_file import read_world
from muster.runtime.stop_file import read_stops
from muster.scenarios.campaigns.campaign_file import read_campaign
from muster.scenarios.campaigns.learned import read_learned
from muster.selftest.shifts.shift_file import read_shift
from muster.sites.loading import load_site

READERS = {
    'team': (read_team, 'yaml'),
    'world': (read_world, 'yaml'),
    'scenario': (read_scenario, 'yaml'),
    'campaign': (read_campaign, 'yaml'),
    'learned': (read_learned, 'yaml'),
    'equipment': (read_equipment, 'yaml'),
    'ladder': (read_ladder, 'yaml'),
    'health': (lambda path: read_health(path, ()), 'yaml'),
    'gait': (lambda path: read_gait(str(path)), 'yaml'),
    'model': (lambda path: read_model(str(path)), 'yaml'),
    'document': (load_site, 'yaml json sdf'),
    'urdf': (lambda path: Urdf(path.name, path.parent).read(), 'urdf'),
    'orders': (read_orders, 'csv jsonl xlsx'),
    'shift': (read_shift, 'json'),
    'stops': (read_stops, 'json'),
    'keys': (read_keys, 'json'),
    'signers': (read_signers, 'json'),
    'operators': (lambda path: OperatorsFile(path).all(), 'json'),
    'webhooks': (lambda path: WebhooksFile(path).all(), 'json'),
    'history': (read_history, 'jsonl'),
    'weights': (read_weights, 'npz'),
    'training': (read_training, 'npz'),
    'backup': (lambda path: reading(path).__enter__(), 'backup'),
}
PARTS_OF_THOSE = {'bytes', 'limited', 'yaml', 'arrivals', 'trainings', 'stored_world', 'named_map'}
WITHOUT_LIMIT = {'graph', 'inputs', 'sample', 'samples', 'json', 'range'}
"""Models, their descriptions, their samples and their labels."""
ARCHIVES = ('xlsx', 'npz', 'backup')
DEEP = 20_000
ALIASES = 'a0: &a0 text\n' + ''.join(f'a{n + 1}: &a{n + 1} [*a{n}, *a{n}]\n' for n in range(40))
TEXTS = {
    'yaml': {'deep': 'a: ' + '[' * DEEP + ']' * DEEP, 'aliases': ALIASES},
    **{x: {'deep': '{"a":' * DEEP + '1' + '}' * DEEP + '\n'} for x in ('json', 'jsonl')},
    'sdf': {'deep': f'<sdf><world>{"<model>" * DEEP}{"</model>" * DEEP}</world></sdf>'},
    'urdf': {'deep': f'<robot><link name="a"/>{"<a>" * DEEP}{"</a>" * DEEP}</robot>'},
}


@pytest.fixture(scope='module')
def huge_archive(tmp_path_factory):
    path = tmp_path_factory.mktemp('limits') / 'archive'
    with (
        zipfile.ZipFile(path, 'w', zipfile.ZIP_DEFLATED, compresslevel=1) as archive,
        archive.open('manifest.json', 'w') as member,
    ):
        for _ in range(520):
            member.write(bytes(10**6))
    return path.read_bytes()


@pytest.mark.slow
@pytest.mark.background
@pytest.mark.parametrize(
    ('name', 'suffix', 'excess'),
    [
        (name, suffix, excess)
        for name, (_, suffixes) in READERS.items()
        for suffix in suffixes.split()
        for excess in ('large', *TEXTS.get(suffix, ()))
    ],
)
def test_excess_is_refused_in_bounded_memory(name, suffix, excess, tmp_path, request):
    (path := tmp_path / f'file.{suffix}').touch(0o600)
    if excess != 'large':
        path.write_text(TEXTS[suffix][excess])
    elif suffix in ARCHIVES:
        path.write_bytes(request.getfixturevalue('huge_archive'))
    else:
        os.truncate(path, 10 * MAX_BYTES)
    tracemalloc.start()
    try:
        with pytest.raises(StorageError if name == 'stops' else ConfigurationError) as refusal:
            READERS[name][0](path)
        assert tracemalloc.get_traced_memory()[1] < 3 * MAX_BYTES
    finally:
        tracemalloc.stop()
    # A reader that knows all its fields stops at the first other one, before it descends.
    cause = {'large': r'\d M', 'deep': 'nest|depth|deep|field `a`', 'aliases': 'alias'}[excess]
    if excess == 'deep' and suffix.startswith('json') and sys.version_info >= (3, 14):
        cause += '|missing required field|Field required|no known format'  # It reads that deep.
    assert re.search(cause, str(refusal.value).replace(str(tmp_path), ''))


def test_no_reader_is_left_out():
    sources = (path.read_text() for path in Path(muster.__file__).parent.rglob('*.py'))
    found = {x for text in sources for x in re.findall(r'\ndef read_(\w+)\(\s*path: Path', text)}
    assert found - READERS.keys() == PARTS_OF_THOSE | WITHOUT_LIMIT
