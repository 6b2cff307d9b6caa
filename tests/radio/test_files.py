# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Marks that cannot work are refused, or named by the check."""

import pytest
from tests.radio.sites import Site
from tests.small_sites import area, street

from muster.runtime.files.team_file import Team
from muster.sites.checking import check_file
from muster.sites.team_checks import check_team

STORE = area(2 - 5j, 9 + 5j) | {'kind': 'no_radio'}


@pytest.mark.parametrize(
    ('fields', 'named'),
    [
        ({'until': '2030-01-01T00:00+00:00'}, 'until'),
        ({'polygon': [(0, 0), (40, 0), (40, 2)]}, '30 m'),
        ({'max_silence_s': float('inf')}, 'max_silence_s'),
        ({'kind': 'keep_out', 'max_silence_s': 60}, 'max_silence_s'),
    ],
)
def test_an_unbounded_or_contradictory_mark_is_refused(fields, named):
    with pytest.raises(ValueError, match=named):
        street(areas={'store': STORE | fields})


@pytest.mark.parametrize(
    ('xs', 'named'), [((0, 12, 16), []), ((0, 4, 16), ['r4']), ((0, 12), ['witness'])]
)
def test_the_check_names_a_start_inside_and_a_squad_of_two(xs, named):
    robots = [{'name': f'r{x}', 'start': (x, 0, 0)} for x in xs]
    team = Team.model_validate(
        {'team': 't', 'world': 'w', 'robots': robots, 'skills': {'go_to': {}}}
    )
    found = [
        x.message for x in check_team(team, street(areas={'store': STORE})) if 'radio' in x.message
    ]
    assert all(word in text for word, text in zip(named, found, strict=True))


@pytest.mark.parametrize(('robots', 'retreat_m', 'count'), [(3, 0, 1), (3, 4, 0), (5, 0, 0)])
def test_the_check_notes_where_fetching_a_load_could_cost_the_majority(
    tmp_path, robots, retreat_m, count
):
    Site(tmp_path, squads='a' * robots, retreat_m=retreat_m)
    assert sum('retreat_m' in one for one in check_file(tmp_path / 'team.yaml').notes) == count
