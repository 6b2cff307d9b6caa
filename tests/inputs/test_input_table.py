# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Each row of the guarantees' list of inputs has a module, with a function for each failure."""

import importlib
import re
from pathlib import Path

import pytest
from tests.inputs.ros_robot import ros_robot

pytestmark = [pytest.mark.background, pytest.mark.slow]

DOCS = Path(__file__).parents[2] / 'docs'
PAGE = (DOCS / 'reference/guarantees.md').read_text(encoding='utf-8')
FAILURES = ('never_heard', 'silent', 'stale', 'invalid', 'restarted', 'contradictory')
INPUTS = re.findall(r'^\*\*(.+)\*\*(.*)\n\n- Missing: ', PAGE, re.M)


@pytest.mark.parametrize('failure', FAILURES)
@pytest.mark.parametrize('source', [name.lower().replace(' ', '_') for name, _ in INPUTS])
def test_a_failed_input_does_not_count_as_safe(source, failure, tmp_path, request):
    if source == 'alarms':
        request.getfixturevalue('domain')
    getattr(importlib.import_module(f'tests.inputs.{source}'), failure)(tmp_path)


def test_every_input_from_the_body_has_a_row(domain):
    with ros_robot(levels=['ground']) as robot:
        robot.body.look(True)
        heard = {one.topic for one in robot.node.subscriptions} - {'/clock'}
    reference = (DOCS / 'reference' / 'topics.md').read_text(encoding='utf-8')
    listed = set(re.findall(r'`/<robot>/(\w+)` .*\| body\b[^|]*\| skills', reference))
    assert 'neighbours' in heard & listed
    missing = (heard | listed) - {
        x for _, topics in INPUTS for x in re.findall(r'`(\w+)`', topics)
    }
    assert not missing, 'add these to the table of inputs in docs/reference/guarantees.md'
