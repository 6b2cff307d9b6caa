# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A second clone reuses a build, unless its inputs differ or the cache is damaged."""

from dataclasses import replace

import pytest
from bootstrap import cache, interfaces, kernels
from bootstrap.setup import set_up

COLCON = """#!/bin/sh
while [ "$1" != --install-base ]; do shift; done
mkdir -p "$2/share/muster_msgs"
echo "$2 $VIRTUAL_ENV/include" > "$2/share/muster_msgs/package.xml"
echo interfaces >> built
"""
PYTHON = f"""#!/bin/sh
index={kernels.SOURCES}/__pycache__/walk.nbi
[ -e $index ] || {{ mkdir -p $(dirname $index); touch $index; echo kernels >> built; }}
"""
PACKAGES = '.venv/lib/python3.11/site-packages'
BOTH = {'interfaces', 'kernels'}


@pytest.fixture
def build(tmp_path, monkeypatch):
    """Sets up a clone whose compilers are scripts, and returns the stages that had to compile."""
    monkeypatch.setenv('XDG_CACHE_HOME', str(tmp_path / 'cache'))

    def run(name, added='README.md'):
        root = tmp_path / name
        files = {'.venv/bin/colcon': COLCON, '.venv/bin/python': PYTHON, 'built': '', added: ''}
        for file, text in files.items():
            (root / file).parent.mkdir(parents=True, exist_ok=True)
            (root / file).write_text(text)
            (root / file).chmod(0o755)
        stages = [replace(one.STAGE, after=(), checks=()) for one in (interfaces, kernels)]
        assert set_up(str(root), stages) == 0
        paths = (root / '.venv/share/muster_msgs/package.xml').read_text()
        assert paths == f'{root}/.venv {root}/.venv/include\n'
        return set((root / 'built').read_text().split())

    return run


@pytest.mark.parametrize(
    ('added', 'built'),
    [
        ('CHANGELOG.md', set()),
        (f'{interfaces.SOURCES}/msg/New.msg', {'interfaces'}),
        (f'{kernels.SOURCES}/floor/new.py', {'kernels'}),
        (f'{PACKAGES}/ros_rclpy-99.dist-info/RECORD', {'interfaces'}),
        (f'{PACKAGES}/numba-99.dist-info/RECORD', {'kernels'}),
        (f'{PACKAGES}/numpy-99.dist-info/RECORD', BOTH),
    ],
)
def test_a_second_clone_builds_only_what_differs(build, added, built):
    assert build('first') == BOTH
    assert build('second clone', added) == built


@pytest.mark.parametrize('kept', [0, 60, -1])
def test_a_damaged_entry_is_built_and_stored_again(build, kept):
    build('first')
    for entry in cache.folder().rglob('*.zip'):
        entry.write_bytes(entry.read_bytes()[:kept])
    assert build('second') == BOTH
    assert build('third') == set()


def test_a_cache_that_cannot_be_written_fails_no_build(build, tmp_path):
    (tmp_path / 'cache').touch()
    assert build('first') == build('second') == BOTH


def test_the_least_recently_used_entry_is_removed(build, monkeypatch):
    monkeypatch.setattr(cache, 'KEPT_ENTRIES', 2)
    builds = [build(str(n), f'{kernels.SOURCES}/floor/{name}') for n, name in enumerate('abacab')]
    assert ['kernels' in one for one in builds] == [True, True, False, True, False, True]
