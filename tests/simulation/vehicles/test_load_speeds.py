# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Speed limits by kind of load, judged by how fast a vehicle truly drives."""

import pytest

from muster.core.types import Step, Stop, TaskState, separation

from .test_commanding import actions, carry
from .test_hand_over import HandOverYard, is_at
from .test_protocol_limits import with_factsheet
from .test_supervision import Team

LIMIT = 0.4
KINDS = {'load_kinds': {'glass': {'max_speed': LIMIT, 'loads': ['glass_*', 'box']}}}


def top_speed(team, until):
    """Return the longest way [m] of a whole second before something happens."""
    track, began = [], team.now

    def follow():
        if team.now >= began + len(track):
            track.append(team.cart.pose)
        return until()

    team.until(follow)
    return max(map(separation, track, track[1:]))


@pytest.mark.parametrize(
    ('parameters', 'kind'), [('', 'glass'), ('{"parcel": "glass_1"}', '')], ids=['stated', 'named']
)
def test_a_vehicle_is_slow_only_while_it_has_the_load(parameters, kind):
    team = Team(team_fields=KINDS)
    steps = (
        Step(kind='pick', stops=(Stop('n'),), parameters=parameters),
        Step(kind='drop', stops=(Stop('ne'),)),
        Step(kind='go_to', stops=(Stop('se'),)),
    )
    team.yard.submit(team.now, 'job', 'mission', steps=steps, robot='cart', load_kind=kind)
    assert top_speed(team, lambda: actions(team.cart)) > 2 * LIMIT
    assert top_speed(team, lambda: actions(team.cart)[1:]) == pytest.approx(LIMIT, rel=0.15)
    assert top_speed(team, lambda: team.state_of() is TaskState.DONE) > 2 * LIMIT


@pytest.mark.slow
def test_a_load_that_a_humanoid_has_put_on_a_vehicle_is_known_by_its_name():
    yard, track = HandOverYard(team_fields=KINDS, robots=2), []

    def follow(_=None):
        track.append(yard.vehicles['cart'].pose)
        yard.agenda.after(1.0, follow)

    yard.when(lambda parts: is_at(parts.carry, 2), follow)
    yard.is_over = lambda: len(track) > 12
    assert not yard.run().violation
    assert max(map(separation, track, track[1:])) == pytest.approx(LIMIT, rel=0.15)


def test_a_vehicle_that_takes_no_speed_limits_leaves_the_load(monkeypatch):
    with_factsheet(monkeypatch, parameters=[('order.nodes.nodePosition', 'REQUIRED')])
    team = Team(team_fields=KINDS)
    carry(team.yard, team.now, 'slow', load_kind='glass')
    carry(team.yard, team.now + 1.0)
    team.ends()
    assert actions(team.cart) == ['pick', 'drop']
    assert team.state_of('slow') in (TaskState.PENDING, TaskState.FAILED)
