# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Release 0.3.0 sent a body through every opening that it fits. The referee fails a run in which
a body truly touches a wall."""

import pytest
from tests.traffic.floors import Site

from muster.runtime.files.team_file import read_team
from muster.sites.team_checks import check_team

pytestmark = [pytest.mark.background, pytest.mark.slow]

LAB = {'radius_m': 0.4, 'pose_error_m': 0.15}
"""The body of the manual's page for a lab."""


def rooms(width, west=0.0, east=0.0, depth=0.2):
    """A wall at x = 0 with an opening at y = 0, and a lane whose ends have the given y."""
    return {
        'name': 'rooms',
        'bounds': [-5, -4, 5, 4],
        'boxes': [
            {'name': name, 'center': [0, side * (width / 2 + 2)], 'size': [depth, 4, 2]}
            for name, side in (('north', 1), ('south', -1))
        ],
        'places': {'west': {'x': -3, 'y': west}, 'east': {'x': 3, 'y': east}},
        'lanes': [['west', 'east']],
    }


@pytest.mark.parametrize(
    ('body', 'world', 'start'),
    [
        (LAB, rooms(0.9), (-3, 0)),
        (LAB, rooms(0.86), (-1, 1.5)),
        (LAB, rooms(0.9, -1, 1), (-3, -1)),
        ({'radius_m': 0.6}, rooms(1.3, 0.1, 0.1, depth=1.5), (-3, 0)),
    ],
    ids=['straight', 'from the side', 'oblique lane', 'lane off centre'],
)
def test_a_body_that_fits_goes_through_slowly_and_centred(tmp_path, body, world, start):
    site = Site(tmp_path, world, [start], body=body)
    site.submit('east')
    site.until(lambda: site.pose('r0').x > -0.05, 25)
    assert abs(site.pose('r0').y) < 0.015
    assert site.run.robots['r0'].body.legs.velocity.vx < 0.26
    site.until_all_done(20)


def test_two_robots_with_scanners_and_pose_errors_take_turns_at_a_tight_door(tmp_path):
    site = Site(tmp_path, rooms(0.9), [(-3, 0), (3, 0)], pose_error_m=0.02, body=LAB)
    for name, goal in (('r0', 'east'), ('r1', 'west')):
        site.run.robots[name].body.has_scanner = True
        site.submit(goal, robot=name)
    site.until_all_done(70)


@pytest.mark.parametrize(
    ('width', 'rule', 'words'),
    [
        (0.82, 'body_too_wide', 'widen the way to 0.86 m'),
        (0.9, 'tight_opening', '(0.0, 0.0) is 0.90 m wide and needs a pose within 0.03 m'),
        (1.06, 'tight_opening', 'body.pose_error_m is 0.15'),
        (1.2, '', ''),
    ],
)
def test_check_names_an_opening_and_what_it_needs(tmp_path, width, rule, words):
    Site(tmp_path, rooms(width), [(-3, 0)], body=LAB)
    found = {x.rule: x.message for x in check_team(*read_team(tmp_path / 't.yaml'))}
    assert found.pop('cannot_charge')  # These rooms have no dock.
    assert ''.join(found) == rule
    assert words in found.get(rule, '')
