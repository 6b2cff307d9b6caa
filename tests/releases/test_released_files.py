# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Files that release 0.4.0 accepted are still accepted."""

import hashlib
import json
import zipfile

import pytest

from muster.models.serving.ladder_file import read_ladder
from muster.runtime.backup.file import reading, writing
from muster.sites.checking import check_file

GAITS = {
    'g1_walk_pruned.onnx': 'ea3bb6f6ebe09e423342626b4f87cd416e178ddcd14549f471efd42025d2378b',
    'g1_walk_distilled.onnx': 'f6fc8c7ce08ec8292b14dbf604880ce6f0dd9112374d150bedeefcfaa4793d03',
    'g1_walk_distilled.npz': 'e438d468f0c29191d419d65d84fb79caf70770afd7d31d4d755fe7d4780e897c',
}
WORLD = """<sdf version="1.6" xmlns:xacro="http://www.ros.org/wiki/xacro"><world name="hall">
<xacro:include filename="$(find absent_package)/lights.xacro"/>{}</world></sdf>"""
WALL = """<model name="wall{0}_{1}"><static>true</static><pose>{0} {1} 1 0 0 0</pose>
<link name="l"><collision name="c"><geometry><box><size>{2} {3} 2</size></box></geometry>
</collision></link></model>"""


@pytest.mark.parametrize(('name', 'pin'), GAITS.items())
def test_a_pin_of_a_shipped_gait_gets_the_weights_that_it_names(tmp_path, name, pin):
    rung = {'name': 'only', 'model': f'muster_sim:models/{name}', 'sha256': pin}
    ladder = {'ladder': 'walk', 'period_s': 0.02, 'deadline_s': 0.02, 'rungs': [rung]}
    (path := tmp_path / 'ladder.yaml').write_text(json.dumps(ladder))
    _, (model,) = read_ladder(path)
    assert hashlib.sha256(model.read_bytes()).hexdigest() == pin


@pytest.mark.parametrize('method', [zipfile.ZIP_BZIP2, zipfile.ZIP_LZMA])
def test_a_repacked_backup_opens(tmp_path, method):
    content = bytes(range(256)) * 999
    with writing(tmp_path / 'first') as backup:
        backup.add('ledger', content)
    with (
        zipfile.ZipFile(tmp_path / 'first') as old,
        zipfile.ZipFile(tmp_path / 'second', 'w', method) as new,
    ):
        for name in old.namelist():
            new.writestr(name, old.read(name))
    with reading(tmp_path / 'second') as backup:
        assert backup.read('ledger') == content


def test_a_xacro_world_that_names_an_absent_package_is_checked_with_a_warning(tmp_path):
    walls = (0, 2, 8, 0.2), (0, -2, 8, 0.2), (4, 0, 0.2, 4), (-4, 0, 0.2, 4)
    (path := tmp_path / 'hall.sdf.xacro').write_text(
        WORLD.format(''.join(WALL.format(*x) for x in walls))
    )
    findings = check_file(path).findings
    assert {one.severity.value for one in findings} == {'warning'}, findings
    assert any('absent_package' in one.message for one in findings)
