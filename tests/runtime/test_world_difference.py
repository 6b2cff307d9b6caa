# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What differs between two versions of a site, and which places were renamed."""

import pytest

from muster.client.sites import SiteEdit, SiteFile, compare
from muster.core.site.renames import find_renames
from muster.core.types import Pose2D
from muster.runtime.files.share import share_folder
from muster.runtime.files.world_file import read_world
from muster.runtime.world_difference import changed_floor, differences

WORLDS = sorted((share_folder() / 'config' / 'worlds').glob('*.yaml'))
HALL = """
name: hall
bounds: [-2, -2, 12, 6]
places: {a: {x: 0, y: 0}, b: {x: 5, y: 0}, c: {x: 10, y: 0}, d: {x: 10, y: 4}}
lanes: [[a, b], [b, c], [c, d]]
zones: {door: {lanes: [[b, c]]}}
"""


def compared(text, **fields):
    current = SiteFile(version=3, name='hall.yaml', sha256='', text=HALL)
    return compare(current, SiteEdit(text=text, name='new.yaml', **fields), {}, is_known=False)


def test_differences_name_each_entry_and_leave_out_what_follows_from_a_rename():
    text = HALL.replace('b:', 'lobby:').replace(' b]', ' lobby]').replace('[b,', '[lobby,')
    text = text.replace('y: 4}', 'y: 5, kind: dock}') + 'walls: [{start: [0, 3], end: [5, 3]}]\n'
    change = compared(text)
    assert (change.renames, change.conflicts) == ({'b': 'lobby'}, ())
    assert {(one.field, one.change) for one in change.differences} == {
        ('places', 'renamed'),
        ('places', 'changed'),
        ('walls', 'added'),
    }
    assert len(change.differences) == 3


@pytest.mark.parametrize(
    ('text', 'named'),
    [
        (HALL + 'walls: [{start: [2, -1], end: [2, 1]}]\n', 'wall'),
        (HALL.replace('[c, d]', '[c, e]'), 'new.yaml'),
        ('- no world', 'new.yaml'),
        ('{image: depot.pgm, resolution: 0.05}', 'muster import'),
    ],
)
def test_a_file_in_which_robots_cannot_work_is_a_conflict(text, named):
    assert any(named in one for one in compared(text).conflicts)


@pytest.mark.parametrize('old', WORLDS, ids=lambda path: path.stem)
def test_a_world_differs_from_every_other_and_not_from_itself(old):
    for new in WORLDS:
        both = read_world(old), read_world(new)
        assert bool(differences(*both, {})) == bool(changed_floor(*both, {})) == (old != new)


def test_a_place_is_renamed_only_where_that_is_certain():
    here, there = Pose2D(0, 0), Pose2D(5, 0)
    assert find_renames({'a': here}, {'b': here}, {}, {}) == {'a': 'b'}
    assert find_renames({'a': here}, {'b': there}, {}, {}) == {}
    assert find_renames({'a': here}, {'b': here, 'c': here}, {}, {}) == {}
    assert find_renames({'a': here}, {'a': there, 'b': here}, {}, {}) == {}
    assert find_renames({'b': there}, {'a': here}, {}, {'a': 'b'}) == {'b': 'a'}
