# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster check` finds robots that cannot sense people as their team file says."""

import pytest
import yaml
from tests.traffic.floors import hall
from tiny_detector import write_picture_ladder

from muster.sites.checking import check_file

SEPARATED = {'separation_m': 1.0}
CAMERA, TRACKER = {'ladders': ['people.yaml']}, {'sensors': ['people']}


@pytest.mark.parametrize(
    ('people', 'robot', 'rules'),
    [
        (None, CAMERA, []),
        ({}, {}, []),
        (SEPARATED, {}, ['no_source_of_people']),
        (SEPARATED, TRACKER, []),
        (SEPARATED, CAMERA, ['view_too_wide']),
        (SEPARATED, CAMERA | TRACKER, []),
        (SEPARATED | {'view_deg': 70}, CAMERA, []),
    ],
)
def test_a_robot_needs_a_source_of_people_that_sees_what_is_stated(tmp_path, people, robot, rules):
    if 'ladders' in robot:
        write_picture_ladder(tmp_path, camera={'topic': 'image', 'neighbours': ['person']})
    robots = [{'name': 'r1', 'start': [0, 0, 0], **robot}]
    team = {'team': 't', 'world': 'w.yaml', 'robots': robots, 'skills': {'go_to': {}}}
    (tmp_path / 'w.yaml').write_text(yaml.safe_dump(hall(2, 2)))
    (tmp_path / 't.yaml').write_text(yaml.safe_dump(team | {'people': people}))
    findings = check_file(tmp_path / 't.yaml').findings
    assert 'invalid' not in {one.rule for one in findings}
    found = [one for one in findings if one.message.startswith('people')]
    assert [one.rule for one in found] == rules
    assert all('r1' in one.message for one in found)
