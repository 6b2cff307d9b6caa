# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A closure that ends by itself does so on time, and never early."""

import math
from datetime import datetime

import pytest
from tests.virtual_hall import write_hall

from muster.cli.main import cli
from muster.client import InvalidRequestError, RefusedError
from muster.testing import VirtualTeam


def hall(folder, squads='a'):
    return VirtualTeam(write_hall(folder, squads))


def stays_closed_for(team, seconds):
    team.run(seconds - 3)
    was_closed = bool(team.client.closures())
    team.run(6)
    return was_closed and not team.client.closures()


@pytest.mark.parametrize('squads', ['aaa', 'aab'])
def test_a_lane_opens_on_time_after_a_change_of_leader(tmp_path, squads):
    with hall(tmp_path, squads) as team:
        team.client.close_lane('a', 'b', for_s=30)
        (closure,) = team.client.closures()
        team.switch_off(old := team.leader)
        team.run(5)
        team.switch_on(old)
        assert stays_closed_for(team, closure.until - team.now)


@pytest.mark.parametrize(
    ('is_date', 'step_s', 'left_s'),
    [(False, 3600, 20), (False, -3600, 20), (True, 3600, 20), (True, -20, 40)],
)
def test_a_correction_of_the_clock_opens_no_lane_early(tmp_path, is_date, step_s, left_s):
    with hall(tmp_path) as team:
        team.client.close_lane('a', 'b', **{'until': team.now + 20} if is_date else {'for_s': 20})
        team.client.perform('set_time', to=team.now + step_s)
        assert stays_closed_for(team, left_s)


def test_the_newest_closure_counts(tmp_path):
    with hall(tmp_path) as team:
        team.client.close_lane('a', 'b', for_s=5)
        team.client.close_lane('b', 'a')
        team.run(10)
        assert [one.until for one in team.client.closures()] == [0]
        team.client.close_lane('a', 'b', for_s=5)
        team.client.close_lane('a', 'b', for_s=15)
        assert stays_closed_for(team, 15)


@pytest.mark.parametrize('is_date', [False, True])
def test_the_command_takes_a_duration_or_a_date(tmp_path, is_date):
    with hall(tmp_path) as team:
        end = round(team.now) + 3600
        when = datetime.fromtimestamp(end).isoformat() if is_date else '1h'
        words = ['lane', 'close', 'a', 'b', '--until', when]
        cli.main(words, obj=team.transport(), standalone_mode=False)
        assert team.client.closures()[0].until == pytest.approx(end, abs=3)


def test_an_end_that_cannot_be_meant_is_refused(tmp_path):
    with hall(tmp_path) as team:
        now = team.now
        for end in (
            *({'for_s': x} for x in (0, -1, math.nan, math.inf)),
            *({'until': x} for x in (now - 1, 1000 * now)),
            {'for_s': 5, 'until': now + 5},
        ):
            with pytest.raises((RefusedError, InvalidRequestError)):
                team.client.close_lane('a', 'b', **end)
        assert not team.client.closures()
