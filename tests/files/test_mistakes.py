# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Mistakes are reported together, with their file, line and cause; limits are named."""

import re
from pathlib import Path

import pytest
from pydantic import BaseModel

from muster.core.types import ConfigurationError
from muster.models.serving.ladder_file import LadderFile
from muster.runtime.files import limits
from muster.runtime.files.health_file import HealthFile
from muster.runtime.files.model_messages import PATTERNS
from muster.runtime.files.scenario_file import Scenario
from muster.runtime.files.team_file import Team
from muster.runtime.files.world_file import World
from muster.sites.checking import check_file
from muster.sites.loading import load_site

BOMB = ''.join(
    f'      k{n}: &k{n} [{", ".join([f"*k{n - 1}" if n else "lol"] * 9)}]\n' for n in range(9)
)
CHAIN = ''.join(f'      k{n}: &k{n} [{f"*k{n - 1}" if n else 1}]\n' for n in range(100))


@pytest.mark.parametrize(
    ('changes', 'expected'),
    [
        ({'team': {'': 'coordination: {}\n'}}, [r'team.yaml: coordination: .*lines 8 and 10']),
        ({'world': {'  b:': '  a: {x: 2, y: 2}\n  b:'}}, [r'places.a: .*lines 6 and 7']),
        ({'world': {'x: 5,': 'x: 5,5,'}}, [r'places.b: .*comma \(line 7\)']),
        ({'team': {'2.0': '2,0'}}, [r'lease_grace_s: .*comma.*\(line 9\)']),
        ({'team': {'[1, 1, 0]': '[1,5, 1, 0]'}}, [r'start: .*comma', r'start: .*comma']),
        ({'team': {'2.0': ''}}, [r'lease_grace_s: is empty']),
        ({'team': {'g1_2': 'G1-2'}}, [r'robots\[1\].name: .*lower-case.*\(line 5\)']),
        ({'scenario': {'': '    deadline_s: 17:00\n'}}, [r"deadline_s: is '17:00'.*\(line 9\)"]),
        ({'scenario': {'[c]': '[[1]]'}}, [r'stops\[0\]: .*\(line 8\)']),
        ({'scenario': {'[c]': '[[1, east]]'}}, [r"stops\[0\]\[1\]: is 'east'"]),
        ({'scenario': {'[c]': '[d]'}}, [r"stops names 'd'.*\(line 8\)"]),
        ({'world': {'x: 9': 'x: .nan'}}, [r'places.c.x: .*\(line 8\)']),
        ({'world': {'  - [a': '\t- [a'}}, [r'line 10.*tabs']),
        ({'world': {'hall': 'ha\x07ll'}}, [r'line 1.*invisible']),
        (
            {'world': {'': '  - [a, quay]\n  - [ramp, b]\n'}},
            [r'quay.*\(line 12\)', r'ramp.*\(line 13\)'],
        ),
        (
            {'scenario': {'at: 0': 'at: -1', '': '    kind: hold\n    priority: high\n'}},
            [r'kind: .*lines 7 and 9', r'at: .*at least 0 \(line 6\)', r'priority: .*\(line 10\)'],
        ),
        ({'scenario': {'': f'    parameters:\n{BOMB}'}}, [r'aliases.*limit of 1,000,000']),
        ({'scenario': {'': f'    parameters:\n{CHAIN}'}}, [r'limit of 64 levels']),
        ({'scenario': {'[c]': '[' * 100 + ']' * 100}}, [r'line 8.*limit of 64 levels']),
        ({'scenario': {'': '  - {}\n' * 100_000}}, [r'limit of 100,000 tasks']),
        ({'world': {'  b:': '  p: {}\n' * 60_000 + '  b:'}}, [r'limit of 60,000 places']),
        ({'world': {'': '\n' * 2_000_000}}, [r'limit of 2,000,000']),
    ],
)
def test_every_mistake_has_a_line_of_the_message(read, changes, expected):
    with pytest.raises(ConfigurationError) as caught:
        read(**changes)
    lines = str(caught.value).splitlines()
    assert len(lines) == len(expected), lines
    for line, pattern in zip(lines, expected, strict=True):
        assert re.search(pattern, line)
        assert not re.search(r'tuple|Input should|\^\[|codec', line)


def test_a_file_above_the_size_limit_is_refused(tmp_path):
    with (tmp_path / 'huge.yaml').open('wb') as file:
        file.truncate(limits.MAX_BYTES + 1)
    with pytest.raises(ConfigurationError, match='limit of 64 MB'):
        load_site(tmp_path / 'huge.yaml')


def test_a_check_lists_doubtful_input_as_warnings(write):
    report = check_file(write(world={'yaw: 0': 'yaw: 90'}))
    (doubt,) = (one for one in report.findings if one.rule == 'doubtful_input')
    assert (doubt.file, 'boxes[0].yaw' in doubt.message) == ('world.yaml', True)


@pytest.mark.parametrize('model', [Scenario, Team, World, HealthFile, LadderFile])
def test_every_pattern_has_words(model: type[BaseModel]):
    def patterns(schema):
        if isinstance(schema, dict):
            yield from [schema['pattern']] if 'pattern' in schema else ()
            for one in schema.values():
                yield from patterns(one)

    assert set(patterns(model.model_json_schema())) <= PATTERNS.keys()


def test_the_manual_states_the_limits():
    page = (Path(__file__).parents[2] / 'docs/reference/limits.md').read_text()
    stated = (limits.MAX_BYTES // 10**6, limits.MAX_ENTRIES, limits.MAX_DEPTH)
    for number in (*stated, *limits.MAX_ITEMS.values(), limits.MAX_ALIAS_CHARACTERS):
        assert f'{number:,}' in page
