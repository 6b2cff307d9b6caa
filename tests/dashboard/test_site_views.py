# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Levels, one-way lanes, occupancy maps and blocked lanes on the page and in RViz."""

import numpy as np
import pytest

from muster.core.types import Pose2D, Stop, Submit
from muster.dashboard.markers import markers_of
from muster.dashboard.web.document import TeamDocument
from muster.dashboard.web.floor import Floor
from muster.invariants.record import Record
from muster.runtime.files.occupancy import encode_map
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team
from muster.runtime.files.world_file import World

from .invented_team import InventedTeam
from .page_hands import click_map, playwright
from .test_page import browser, complaints, page, stage  # noqa: F401

TEAM, _ = read_team(find_config('warehouse', 'teams'))
CELLS = np.full((80, 120), 255, np.uint8)
CELLS[60:, :20] = 0
"""Solid from (0, 6) to (2, 8); the first row is the lowest."""
HOUSE = World(
    name='house',
    bounds=(0, 0, 12, 8),
    levels={'ground': {'elevation': 0}, 'top': {'elevation': 4}},
    maps=[encode_map(CELLS, 0.1, (0, 0, 0), 'top')],
    places={
        'gate': {'x': 1, 'y': 1, 'kind': 'station'},
        'corner': {'x': 5, 'y': 5},
        'cabin_ground': {'x': 10, 'y': 1},
        'cabin_top': {'x': 10, 'y': 1, 'level': 'top'},
        'ward': {'x': 1, 'y': 1, 'level': 'top', 'kind': 'station'},
    },
    lanes=[('cabin_top', 'ward'), ('gate', 'corner'), ('corner', 'cabin_ground')],
    one_way=[('gate', 'cabin_ground')],
    lifts={'lift': {'places': ('cabin_ground', 'cabin_top')}},
)
PIXEL = """([x, y]) => {
  const canvas = document.getElementById('map-floor');
  const scale = Math.min((canvas.width - 56) / 12, (canvas.height - 56) / 8);
  const at = [canvas.width / 2 + (x - 6) * scale, canvas.height / 2 - (y - 4) * scale];
  return [...canvas.getContext('2d').getImageData(...at, 1, 1).data].slice(0, 3);
}"""


def shown(*records):
    team = InventedTeam(HOUSE, robots=1, open_tasks=0)
    team.change('g1_1', pose=Pose2D(6.0, 1.0, 0.0, 'top'))
    floor = Floor(TEAM, HOUSE)
    document = TeamDocument(lambda name: floor)
    for record in records:
        document.hear(record)
    return document.write(team), floor


def blocker_event(kind, entry):
    where = {'x': 5.0, 'y': 1.0, 'level': 'ground', 'lanes': [['cabin_ground', 'gate']]}
    data = {'robot': 'g1_9', 'cause': 'lost', 'entry': entry, **where}
    return Record(at=1.0, steady=1.0, kind=kind, data=data)


def test_shown_routes_ride_lifts_and_avoid_blocked_lanes_until_they_are_cleared():
    blocked, cleared = blocker_event('lane_blocked', 1), blocker_event('lane_cleared', 2)
    gate, to_ward = HOUSE.pose_of('gate'), [Stop('ward')]
    document, floor = shown(blocked)
    assert list(document['blocked']) == ['cabin_ground|gate']
    assert [5, 5, 'ground'] in floor.way(gate, to_ward)
    document, floor = shown(blocked, cleared)
    assert document['blocked'] == {}
    assert floor.way(gate, to_ward)[1:] == [[10, 1, 'ground'], [10, 1, 'top'], [1, 1, 'top']]


def test_markers_stand_at_the_elevation_of_their_level():
    markers = {one.ns: one for one in markers_of(shown()[0]).markers}
    assert markers['robots'].pose.position.z == pytest.approx(4.65)
    assert [point.z for point in markers['lifts'].points] == pytest.approx([0.05, 4.05])
    tip, barb = markers['directions'].points[:2]
    assert (tip.x, barb.x < tip.x) == (5.5, True)
    assert {round(point.z, 2) for point in markers['maps'].points} == {4.05}


@pytest.mark.browser
def test_the_page_shows_one_level_and_takes_tasks_on_it(page, stage):  # noqa: F811
    stage.show(shown()[0])
    selector = page.get_by_label('Level', exact=True)
    playwright.expect(selector).to_have_value('ground')
    differs = f'(points) => String(({PIXEL})(points[0])) !== String(({PIXEL})(points[1]))'
    # Beside the lane, at its arrowhead and away from it.
    page.wait_for_function(differs, arg=[[5.45, 1.035], [3.0, 1.035]])
    assert not page.evaluate(differs, [[1, 7], [4, 7]])
    selector.select_option('top')
    page.wait_for_function(differs, arg=[[1, 7], [4, 7]])
    page.locator('#map-team').focus()
    page.keyboard.press('n')
    click_map(page, HOUSE.bounds, 4.0, 2.5)
    page.get_by_text('Ask the team').click()
    playwright.expect(page.locator('.message')).to_contain_text('task_0001')
    (asked,) = stage.contact.asked
    assert isinstance(asked, Submit)
    at = asked.spec.stops[0].pose
    assert (at.x, at.y, at.level) == (
        pytest.approx(4, abs=0.05),
        pytest.approx(2.5, abs=0.05),
        'top',
    )
