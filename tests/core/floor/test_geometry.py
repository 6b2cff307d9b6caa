# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Distances, strips and the outline of a pair, against dense sampling."""

import itertools
import random

import msgspec
import numpy as np
import pytest
from pytest import approx
from tests.plane import ERROR_M, gap, random_line, random_point, samples

from muster.core.floor import geometry, messages
from muster.core.floor.carrying.train import Train, chords
from muster.core.floor.config import FloorConfig
from muster.core.floor.kernels import heap, shapes
from muster.core.floor.lane_floor import lane_floor
from muster.core.floor.messages import Strip
from muster.core.floor.paths import Paths

from .desk import Desk


def test_the_bounds_of_a_body():
    body = FloorConfig(
        radius_m=0.3, pose_error_m=0.1, reaction_s=0.5, deceleration=0.25, height_m=1.8
    )
    assert (body.apart_m, body.spacing_m, body.stopping_m(2)) == approx((0.8, 1.2, 1 + 8))
    assert (body.reach_m(False), body.reach_m(True) + 0.2) == approx((0.3, 1.8 + 0.04))
    assert FloorConfig(radius_m=2).reach_m(True) == 2


def test_every_measure_between_segments_agrees_with_sampling():
    rng = random.Random(1)
    for _ in range(300):
        one, other = (random_line(rng, 1, (1, 2, 2)) for _ in 'ab')
        ends, metres = (one[0], one[-1], other[0], other[-1]), gap(one, other)
        (of_many,) = geometry.between_all(*ends[:2], *np.array(ends[2:])[:, None])
        assert [geometry.between(*ends), shapes.gap.plain(*ends), of_many] == approx(
            [metres] * 3, abs=ERROR_M
        )
        assert geometry.is_near(*ends, metres + ERROR_M) and not geometry.is_near(
            *ends, metres - ERROR_M
        )


def test_every_measure_on_a_polyline_agrees_with_sampling():
    rng = random.Random(2)
    for _ in range(100):
        line, at = random_line(rng, points=(1, 2, 4)), random_point(rng)
        metres, (index, foot), dense = gap([at], line), geometry.nearest(at, line), samples(line)
        assert [geometry.to_line(at, line), abs(at - foot)] == approx([metres] * 2, abs=ERROR_M)
        assert gap([foot], line[index : index + 2]) < ERROR_M
        assert geometry.is_within(at, line, metres + ERROR_M) and not geometry.is_within(
            at, line, metres - ERROR_M
        )
        walked = np.append(0, np.abs(np.diff(dense)).cumsum())
        assert geometry.length(line) == approx(walked[-1])
        assert geometry.prefix(line, 1.5)[-1] == approx(dense[walked <= 1.5][-1], abs=ERROR_M)
        rim = np.append(dense[:, None] + (0.5, -0.5, 0.5j, -0.5j), at)
        assert geometry.box_of([(line, 0.5), ([at], 0)]) == approx(
            (min(rim.real), min(rim.imag), max(rim.real), max(rim.imag))
        )


def test_a_walk_leads_away_exactly_if_it_comes_no_nearer():
    rng = random.Random(3)
    for _ in range(200):
        walk, other = (random_line(rng, 1.5, (2,)) for _ in 'ab')
        before = gap(walk[:1], other)
        if geometry.leads_away(*walk, *other):
            assert gap(walk, other) > before - ERROR_M
        elif before > 0.5 + ERROR_M:
            assert gap([walk[0] + (walk[1] - walk[0]) / 1000], other) < before


def test_skills_steer_only_on_paths_that_leave_room_for_two_wide_strips():
    rng, desk, paths = random.Random(4), Desk(), Paths(FloorConfig())
    lines = {str(n): random_line(rng, 3.5) for n in range(14)}
    for name, line in lines.items():
        desk.report(name, 5 * int(name), path=line, radius_cm=45)
    for one, other in itertools.permutations(desk.controller.walkers.values(), 2):
        spare_m = gap(lines[one.name], lines[other.name]) - 2 * (0.8 + 0.45 + 0.05)
        assert abs(spare_m) < ERROR_M or paths.first_near(one, [other]) is (
            other if spare_m < 0 else None
        )


def test_the_heap_gives_the_least_key_and_then_the_highest_item():
    rng, keys, items, size, model = random.Random(5), np.zeros(400), np.zeros(400, np.int32), 0, []
    for item in rng.sample(range(400), 400):
        model.append((rng.randrange(6), -item))
        size = heap.push.plain(keys, items, size, model[-1][0], item)
        while model and rng.random() < 0.48:
            assert (keys[0], -items[0], size) == (*min(model), len(model))
            model.remove(min(model))
            size = heap.pop.plain(keys, items, size)


def test_a_strip_has_whole_centimetres_and_fits_its_message():
    assert Strip.of('up', [1.004 - 2.006j, 1 - 2.01j, 3], 0.456) == Strip(
        'up', (100, -201, 300, 0), 46
    )
    longest = Strip.of('', range(100), 10)
    assert longest.length_m == 47
    assert msgspec.convert(msgspec.to_builtins(longest), Strip) == longest


def test_messages_keep_the_form_in_which_released_robots_send_them():
    one = ['', (1, 2), 0]
    parts = [[1, 100, one], [], [100, 0.0], 0, 0, [5, 99], [], ['task', 'why']]
    report = msgspec.convert([1, 2.0, [one], False, *parts], messages.FloorReport)
    assert report.stall == messages.Stall(5, messages.Immobility.WAITING, None, '', '', False, 0)
    assert (report.intent.stay_s, report.evacuee) == (
        0,
        messages.Evacuee((), None, False, False, ''),
    )
    assert [x.value for x in messages.Immobility] == list(range(1, 9))
    assert [x.value for x in messages.Carrying] == list(range(8))
    hold = msgspec.convert([1, [one], [4], [30, False, 'mate', [150, 40, True]]], messages.Hold)
    assert (hold.doubt, hold.footprint.load.span_cm) == (messages.Doubt(4, (), False), 150)


def test_the_follower_of_a_pair_stays_in_the_track_at_the_span_of_the_load():
    train = Train((1 + 1j, 3.5 + 1j), 2.5).to(6 + 1j)
    assert train.load == approx((3.5 + 1j, 6 + 1j))
    assert train.sweep(7 + 1j) == (approx((3 + 1j, 7 + 1j)),)
    assert train.to(6 + 2.5j).load == approx((4 + 1j, 6 + 2.5j))
    assert [x.track[-1] for x in train.along(6 + 2j, 0.3)] == [
        6 + 1.25j,
        6 + 1.5j,
        6 + 1.75j,
        6 + 2j,
    ]


@pytest.mark.parametrize('y', [0, 0.5, 1.0, 1.4, 1.9])
def test_the_floor_of_a_pair_covers_its_load_round_a_corner(y):
    load = np.linspace(3 - (4 - y * y) ** 0.5, 3 + y * 1j, 9)
    for legs in (Train((1, 3), 2).sweep(3 + 2j), [*chords([3, 3 + 2j], [1, 3], 2), (3, 3 + 2j)]):
        assert max(min(gap([at], leg) for leg in legs) for at in load) < 0.3
        assert min(gap([1 + 2j], leg) for leg in legs) > 1.3


@pytest.mark.parametrize('turn', [1, 0.6 + 0.8j])
def test_the_floor_of_a_lane_reaches_to_a_wall_or_nearly_half_way_to_another_lane(turn):
    def corners(other, wall_m):
        ends = tuple(np.array([at * turn], complex) for at in other)
        (polygon,) = lane_floor(1 * turn, 5 * turn, ends, lambda at: wall_m - (at / turn).imag)
        return [at / turn for at in polygon]

    assert corners((-2.5j, 9 - 2.5j), 0.8) == approx([1 + 0.7j, 5 + 0.7j, 5 - 1j, 1 - 1j])
    assert corners((-4.3j, 9 - 4.3j), 9) == approx([1 + 2j, 5 + 2j, 5 - 1.9j, 1 - 1.9j])
    assert max(at.real for at in corners((4.95, 9), 9)) == approx(4.5)
