# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The forecast finds the pattern in a history of orders, and invents none."""

from collections import Counter

import msgspec
import numpy as np
import pytest

from muster.core.services.demand.types.history import History, Minute
from muster.core.types import Pose2D
from muster.extensions.demand.rules.forecast import predict
from muster.extensions.demand.rules.layout import Layout

A, B = 'go_to@a', 'go_to@b'
SHELVES = {f's{n}': Pose2D(3.0 * n, 0.0) for n in range(30)}
AISLE = Layout(SHELVES, list(SHELVES))


def history_of(minutes, rates, seed=0):
    rng, history = np.random.default_rng(seed), History()
    for number in range(minutes):
        orders = {origin: int(rng.poisson(rate)) for origin, rate in rates(number).items()}
        history = history.after(Minute(number, +Counter(orders)), (), {})
    return history


def forecast(minutes, rates, seed):
    return predict(history_of(minutes, rates, seed), {}, 60.0 * minutes, AISLE)


@pytest.mark.parametrize('seed', range(5))
def test_steady_demand_gets_a_flat_forecast(seed):
    found = forecast(120, lambda minute: {A: 3, B: 1}, seed)
    assert found[A] == pytest.approx(3, rel=0.25) and found[B] == pytest.approx(1, rel=0.35)


@pytest.mark.parametrize('seed', range(5))
def test_demand_that_has_moved_is_followed_within_minutes(seed):
    found = forecast(66, lambda minute: {A if minute < 60 else B: 3}, seed)
    assert found[B][0] > 2 * found[A][0]


@pytest.mark.parametrize('seed', range(5))
def test_a_wave_is_expected_before_it_comes(seed):
    found = forecast(4 * 17 - 5, lambda minute: {A: 4 * (minute % 17 < 4)}, seed)
    assert found[A][:3].max() < 0.5 and found[A][6:8].min() > 2


@pytest.mark.parametrize('seed', range(5))
@pytest.mark.parametrize('step', [1, -1])
def test_demand_that_drifts_is_expected_ahead_rather_than_behind(seed, step):
    found = forecast(14, lambda minute: {f'go_to@s{15 + step * minute}': 2}, seed)
    ahead, behind = (found[f'go_to@s{15 + step * n}'][0] for n in (14, 10))
    assert ahead > 2 * behind


@pytest.mark.parametrize('seed', range(5))
def test_a_station_that_is_never_used_gets_no_share_of_its_neighbours_orders(seed):
    found = forecast(30, lambda minute: {'go_to@s5': 2}, seed)
    assert found['go_to@s5'].sum() > 0.95 * sum(found.values()).sum()


@pytest.mark.parametrize('seed', range(5))
def test_a_change_of_side_is_expected_although_the_volume_is_steady(seed):
    found = forecast(58, lambda minute: {(A, B)[minute // 6 % 2]: 1.5}, seed)
    assert found[B][0] > 2 * found[A][0] and found[A][4] > 2 * found[B][4]


def test_the_volume_counts_more_origins_than_are_forecast():
    found = forecast(
        120, lambda minute: {f'go_to@p{(5 * minute + n) % 200}': 1 for n in range(5)}, 0
    )
    assert sum(found.values()) == pytest.approx(5, rel=0.25)


def test_the_morning_rush_is_expected_after_a_quiet_night():
    found = forecast(2 * 1440 + 475, lambda minute: {A: 3 * (480 <= minute % 1440 < 540)}, 0)
    assert found[A][:5].max() < 0.01 and found[A][5:].min() > 1.5


def test_the_history_stays_small_and_drops_minutes_that_a_clock_took_back():
    history = history_of(3000, lambda minute: {f'go_to@place_{minute}': 1})
    assert len(msgspec.msgpack.encode(history)) < 60_000
    assert history.after(Minute(2990, {}), (), {}).minutes[-2].number == 2989


@pytest.mark.parametrize('seed', range(5))
@pytest.mark.parametrize('dwell', [1, 2, 3])
def test_a_drift_is_carried_on_at_its_speed(seed, dwell):
    found = forecast(10 * dwell, lambda minute: {f'go_to@s{minute // dwell}': 3}, seed)
    then = {int(origin.removeprefix('go_to@s')): rates[3] for origin, rates in found.items()}
    assert max(then, key=then.get) == pytest.approx(10 + 3 // dwell, abs=1)


@pytest.mark.parametrize('seed', range(5))
def test_demand_that_is_no_hot_spot_keeps_its_shares(seed):
    rates = {'go_to@s2': 4, 'go_to@s3': 2, 'go_to@s20': 2, 'hold@s3': 2}
    found = forecast(120, lambda minute: rates, seed)
    assert {origin: found[origin][0] for origin in rates} == pytest.approx(rates, rel=0.3)


def test_rare_origins_do_not_inflate_a_busy_one():
    found = forecast(
        120, lambda minute: {A: 2} | {f'go_to@p{4 * minute + n}': 1 for n in range(4)}, 0
    )
    assert found[A] == pytest.approx(2, rel=0.25)


def test_stations_at_one_point_or_on_other_levels_get_a_forecast():
    places = {f's{n}': Pose2D(n % 2, 0.0, 0.0, 'upper' if n == 7 else '') for n in range(40)}
    history = history_of(60, lambda minute: {f'go_to@s{minute % 40}': 500})
    found = predict(history, {}, 3600.0, Layout(places, list(places)))
    assert sum(found.values()) == pytest.approx(500, rel=0.1)
