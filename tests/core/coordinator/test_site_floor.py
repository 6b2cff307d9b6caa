# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A new version of a site leaves what names its places on its floor, or is refused."""

import itertools

import pytest
from tests.core.ledger.stage import Stage

from muster.core.coordinator.base.sites import SitePrepared
from muster.core.coordinator.requests.site_change import review
from muster.core.floor.messages import Hold, Strip
from muster.core.ledger.commands import SetLane
from muster.core.ledger.loads.table import LoadRow, LoadTable, Location
from muster.core.stations import Station, StationConfig
from muster.core.transfer.messages import describe_bytes
from muster.core.types import ApplySite, Cargo, SavedJob, Stop, TaskSpec
from muster.runtime.configure import coordinator_config
from muster.runtime.files.team_file import Team
from muster.runtime.files.world_file import World

ROBOTS = [{'name': 'a', 'squad': 's', 'start': (9, 0, 0)}]
TEAM = Team.model_validate({'team': 't', 'world': 'w', 'robots': ROBOTS, 'skills': {'go_to': {}}})
XS = (0, 3, 6, 9, 12)


def row(xs=XS, without=(), y=0.0, **more):
    """Places that are numbered as by an importer, and a dock at the end."""
    places = {f'p{n}': {'x': x, 'y': y} for n, x in enumerate(xs)}
    places['dock'] = {'x': 15, 'y': y, 'kind': 'dock'}
    lanes = [x for x in itertools.pairwise(places) if ' '.join(x) not in without]
    fields = {'name': 'row', 'bounds': (-3, -5, 18, 5), 'places': places, 'lanes': lanes}
    return World.model_validate(fields | more)


def refusal(stage, new, old=None):
    file = describe_bytes('w.yaml', b'new')[0]
    before, after = (coordinator_config(TEAM, one, 'a') for one in (old or row(), new))
    answer = review(ApplySite('id', file), SitePrepared(file, after), before, stage.ledger, 0.0)
    return answer if isinstance(answer, str) else ''


def with_task(place):
    stage = Stage()
    stage.submit(stops=(Stop(place=place),))
    return stage


def with_load(place):
    stage = Stage()
    stage.ledger.enabled = -1
    report = Cargo('tote', 'a', 1, Stop(place=place))
    stage.ledger.loads = LoadTable([LoadRow(Location.PLACE, place, report)])
    return stage


def test_a_closure_stays_on_its_floor():
    stage = Stage()
    stage.do(SetLane('close', 'p1', 'p2', True, 1.0))
    assert 'p1 to p2 is closed' in refusal(stage, row(XS[1:]))
    assert 'p1 to p2 is closed' in refusal(stage, row(y=1.0))
    assert refusal(stage, row((0, 2, 7, 9, 12))) == ''


@pytest.mark.parametrize(('used', 'user'), [(with_task, 'task_0001'), (with_load, 'tote')])
def test_a_place_in_use_may_move_but_its_name_may_not_go_to_another_place(used, user):
    assert user in refusal(used('p1'), row(XS[1:]))
    assert user in refusal(used('p0'), row(XS[1:]))
    assert refusal(used('p1'), row((0, 4, 6, 9, 12))) == ''
    assert refusal(Stage(), row(XS[1:])) == ''


@pytest.mark.parametrize(
    'rule',
    [
        lambda lanes: {'restrictions': {'steps': {'lanes': lanes, 'requires': ['stairs']}}},
        lambda lanes: {'speed_limits': [{'speed': 0.2, 'lanes': lanes}]},
        lambda lanes: {'zones': {'aisle': {'lanes': lanes}}},
        lambda lanes: {'one_way': lanes},
    ],
    ids=['restriction', 'speed limit', 'zone', 'one way'],
)
def test_a_rule_stays_on_its_floor(rule):
    old = row((-2, *XS), **rule([('p2', 'p3')]))
    assert 'name the lane p1 to p2' in refusal(Stage(), row(**rule([('p2', 'p3')])), old)
    assert refusal(Stage(), row(**rule([('p1', 'p2')])), old) == ''


def test_an_edit_may_not_cut_off_a_place_in_use_but_an_area_may():
    spill = {'kind': 'keep_out', 'polygon': [(1, -5), (2, -5), (2, 5), (1, 5)]}
    for cut in (row(without=['p0 p1']), row(one_way=[('p1', 'p0')])):
        assert 'p0 is used by the load tote' in refusal(with_load('p0'), cut)
        assert refusal(with_load('p1'), cut) == ''
    assert refusal(with_load('p0'), row(areas={'spill': spill})) == ''


def test_an_edit_may_not_cut_off_a_robot():
    stage = Stage()
    stage.ledger.floor['a'] = Hold(1, (Strip.of('', [0j]),))
    assert 'a stands at (0.0, 0.0)' in refusal(stage, row(without=['p1 p2']))


def test_a_saved_job_keeps_its_places():
    stage = Stage()
    stage.ledger.jobs = (SavedJob('round', TaskSpec(kind='go_to', stops=(Stop(place='p4'),))),)
    assert 'round' in refusal(stage, row(XS[:4]))
    assert refusal(stage, row((0, 3, 6, 9, 13))) == ''


@pytest.mark.parametrize(
    ('loads', 'is_reported', 'x', 'is_refused'),
    [(1, False, 4, True), (0, False, 4, False), (1, False, 3.1, False), (1, True, 4, False)],
)
def test_a_slot_is_not_moved_away_from_its_load(loads, is_reported, x, is_refused):
    stage, config = Stage(), StationConfig(is_reported=is_reported)
    stage.ledger.stations['p1'] = Station(config=config, available=loads, loads=('tote',) * loads)
    answer = refusal(stage, row((0, x, 6, 9, 12)))
    assert ('p1' in answer and 'tote' in answer) if is_refused else answer == ''
