# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Edits of a world file, as the page's server makes them."""

from __future__ import annotations

import difflib
import random

import pytest

from muster.core.types import ConfigurationError
from muster.dashboard.editor.draft import draft_of
from muster.dashboard.editor.edits import Put, PutLane, Remove, RemoveLane
from muster.runtime.files.share import find_config

BUILDING = """\
# Two levels, and everything that can mention a place.
name: building
bounds: [-10, -10, 10, 10]
levels: {ground: {}, top: {elevation: 4}}
walls:
  - {start: [4, 3], end: [9, 3]}
stairs:
  - {name: steps, center: [-6, -6], size: [3, 1.5]}
places:
  # the corridor
  west: {x: -6, y: 0}
  hall: {x: -3, y: 0, kind: station}  # by the window
  east: {x: 2, y: 0}
  store:
    x: 6
    y: 0
    yaw: 1.5

  cabin: {x: -3, y: 5}
  upper_cabin: {x: -3, y: 5, level: top}
  office: {x: 2, y: 5, level: top}
lanes:
- [west, hall]
- [hall, east]
- [east, store]
- [hall, cabin]
- [upper_cabin, office]
- [west, cabin]
one_way: [[east, cabin]]
# Rules
parcels:
  - {name: box, place: hall}
people:
  - {places: [west, hall]}
  - {places: [west, hall, east]}
doors:
  - {name: gate, lane: [hall, east]}
  - {name: flap, lane: [west, hall], posts: [[-4.5, -1], [-4.5, 1]]}
speed_limits:
  - {speed: 0.3, lanes: [[hall, east], [east, store]]}
zones:
  narrows: {lanes: [[west, hall]]}
lifts:
  lift: {places: [cabin, upper_cabin]}
restrictions:
  slim: {lanes: [[east, hall]], max_width_m: 0.6}
  trained: {lifts: [lift], requires: [climb]}
"""
SHIPPED = ['depot', 'lobby', 'platform', 'warehouse', 'yard']


def rename(draft, old, name):
    entry = draft.world.places[old].model_dump()
    return draft_of(draft.text, Put('places', name, entry, old))


def comments(text):
    return [line.partition('#')[2] for line in text.splitlines() if '#' in line]


@pytest.mark.parametrize('name', ['atrium', '007', 'no', 'a: b, [c] "d"', '<b>é'])
def test_a_rename_reaches_every_mention_and_keeps_the_comments(name):
    first = draft_of(BUILDING)
    renamed = rename(first, 'hall', name)
    assert 'hall' not in renamed.text
    assert renamed.notes == []
    assert comments(renamed.text) == comments(BUILDING)
    assert rename(renamed, name, 'hall').world == first.world
    assert rename(first, 'cabin', name).world.lifts['lift'].places == (name, 'upper_cabin')


def test_a_move_changes_one_line():
    moved = draft_of(BUILDING, Put('places', 'east', {'x': 2.5, 'y': 0}, 'east'))
    changes = difflib.ndiff(BUILDING.splitlines(), moved.text.splitlines())
    assert [line for line in changes if line[0] == '+'] == ['+   east: {x: 2.5, y: 0.0}']


def test_what_needs_a_deleted_place_goes_with_it_and_is_named():
    draft = draft_of(BUILDING, Remove('places', 'hall'))
    assert 'hall' not in draft.text
    assert [door.name for door in draft.world.doors] == ['flap']
    assert [one.places for one in draft.world.people] == [('west', 'east')]
    assert draft.world.speed_limits[0].lanes == (('east', 'store'),)
    (note,) = draft.notes
    assert all(one in note for one in ('box', 'gate', 'narrows', 'slim', 'people[0]'))
    without_lift = draft_of(BUILDING, Remove('places', 'upper_cabin')).world
    assert (without_lift.lifts, [*without_lift.restrictions]) == ({}, ['slim'])


def test_a_lane_takes_its_rules_to_its_new_end():
    world = draft_of(BUILDING, PutLane(('hall', 'store'), True, ('hall', 'east'))).world
    assert world.restrictions['slim'].lanes == (('store', 'hall'),)
    assert world.doors[0].lane == ('hall', 'store')
    assert ('hall', 'store') in world.one_way
    assert ('hall', 'east') not in world.lanes


def test_a_lane_that_only_one_way_lists_stays_when_it_leads_both_ways():
    draft = draft_of(BUILDING, PutLane(('east', 'cabin'), False, ('east', 'cabin')))
    assert (draft.world.one_way, draft.notes) == ((), [])
    assert ('east', 'cabin') in draft.world.lanes


@pytest.mark.parametrize(
    ('edit', 'named'),
    [
        (Put('places', 'east', {'x': 0, 'y': 0}, 'west'), 'east'),
        (Put('places', ' ', {'x': 0, 'y': 0}), 'name'),
        (Put('places', 'new', {'x': 'left', 'y': 0}), 'places.new.x'),
        (Put('places', 'east', {'x': 0, 'y': 0, 'level': 'top'}, 'east'), 'lifts'),
        (Put('areas', 'bow', {'kind': 'slow', 'polygon': [[0, 0], [1, 1], [1, 0]]}), 'speed'),
        (Put('restrictions', 'any', {'stairs': ['steps']}), 'requires'),
        (Remove('areas', 'spill'), 'spill'),
        (PutLane(('east', 'hall')), 'already'),
        (PutLane(('east', 'east')), 'east'),
        (PutLane(('east', 'attic')), 'attic'),
        (RemoveLane(('west', 'store')), 'store'),
    ],
)
def test_an_edit_that_would_break_the_file_is_refused(edit, named):
    with pytest.raises(ConfigurationError, match=named):
        draft_of(BUILDING, edit)


def test_findings_name_what_they_are_about():
    draft = draft_of(BUILDING, Put('places', 'yard: a, b', {'x': 6, 'y': 6}))
    (finding,) = (one for one in draft.findings if one['rule'] == 'unreachable')
    assert finding['subjects'] == [{'kind': 'place', 'id': 'yard: a, b'}]
    draft = draft_of(draft.text, PutLane(('store', 'yard: a, b')))
    (finding,) = (one for one in draft.findings if one['severity'] == 'error')
    assert finding['subjects'] == [{'kind': 'lane', 'id': ['store', 'yard: a, b']}]
    assert finding['at'] == pytest.approx([6, 3], abs=0.1)


def test_a_rule_that_cuts_a_place_off_is_the_subject_of_a_finding():
    area = {'kind': 'keep_out', 'polygon': [[4, -1], [5, -1], [5, 1], [4, 1]]}
    draft = draft_of(BUILDING, Put('areas', 'spill', area))
    subjects = [one['subjects'] for one in draft.findings]
    assert [{'kind': 'area', 'id': 'spill'}] in subjects
    assert [{'kind': 'rule', 'id': 'trained'}] in subjects


def test_a_file_whose_layout_cannot_be_kept_is_written_anew_and_says_so():
    text = 'name: a\nbounds: [0, 0, 9, 9]\nplaces:\n  a: &p {x: 1, y: 1}\n  b: {<<: *p, x: 4}\n'
    draft = draft_of(text, Put('places', 'a', {'x': 1, 'y': 2}, 'a'))
    assert [(one.x, one.y) for one in draft.world.places.values()] == [(1, 2), (4, 1)]
    assert len(draft.notes) == 1


@pytest.mark.parametrize('name', SHIPPED)
def test_random_edits_of_a_shipped_world_keep_its_comments(name):
    rng = random.Random(1)
    draft = draft_of(find_config(name, 'worlds').read_text())
    heading, made = draft.text.partition('\n')[0], 0
    for number in range(12):
        a, b = rng.sample([*draft.world.places], 2)
        entry = {'x': rng.uniform(-3, 3), 'y': rng.uniform(-3, 3)}
        area = {'kind': 'keep_out', 'polygon': [[0, 0], [1, 0], [1, 1]]}
        edits = [Put('places', f'p{number}', entry, rng.choice([a, None])), PutLane((a, b), True)]
        edits += [Remove('places', a), RemoveLane(rng.choice(draft.world.lanes))]
        try:
            draft = draft_of(draft.text, rng.choice([*edits, Put('areas', f'a{number}', area)]))
        except ConfigurationError:
            continue
        made += 1
        assert draft.text.startswith(heading)
    assert made >= 6
