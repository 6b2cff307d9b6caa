# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A small world, team and scenario, which each test changes in one way."""

import pytest

from muster.runtime.files.scenario_file import read_scenario

FILES = {
    'world': """\
name: hall
bounds: [0, 0, 10, 6]
boxes:
  - {name: shelf, center: [5, 3], size: [1, 1, 2], yaw: 0}
places:
  a: {x: 1, y: 3}
  b: {x: 5, y: 1}
  c: {x: 9, y: 3}
lanes:
  - [a, b]
  - [b, c]
""",
    'team': """\
team: duo
world: world.yaml
robots:
  - &first {name: g1_1, start: [1, 1, 0]}
  - {<<: *first, name: g1_2}
skills:
  go_to: {}
coordination:
  lease_grace_s: 2.0
""",
    'scenario': """\
title: Früh
team: team.yaml
time_limit_s: 600
tasks:
  - name: one
    at: 0
    kind: go_to
    stops: [c]
""",
}


@pytest.fixture
def write(tmp_path):
    """Writes the three files, each with `old: new` replacements; the key '' appends."""

    def write(encode=str.encode, **changes):
        for name, text in FILES.items():
            for old, new in changes.get(name, {}).items():
                assert old in text
                text = text.replace(old, new) if old else text + new
            (tmp_path / f'{name}.yaml').write_bytes(encode(text))
        return tmp_path / 'scenario.yaml'

    return write


@pytest.fixture
def read(write):
    return lambda *encode, **changes: read_scenario(write(*encode, **changes))


@pytest.fixture
def task(read):
    """The task, with one more line."""
    return lambda line: read(scenario={'': f'    {line}\n'}).scenario.tasks[0]
