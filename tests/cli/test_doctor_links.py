# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A survey finds the loss and delay of a link, and the doctor recommends a timing that suits."""

import pytest
import yaml

from muster.core.membership.link_survey import LinkSurvey
from muster.doctor.links import judge
from muster.runtime.files.team_file import Coordination
from muster.simulation.agenda import Agenda

pytestmark = pytest.mark.ros


def measure(delay_s: float, lost_every: int = 10**9) -> dict:
    """Ten seconds between two members whose clocks differ. Only probes of a are lost."""
    agenda, skew = Agenda(), {'a': 0.0, 'b': 5000.0}
    ends = {'a': LinkSurvey('s', 'a', {'b'}), 'b': LinkSurvey('s', 'b', {'a'})}

    def tick(sender: str, receiver: str) -> None:
        probe = ends[sender].probe(agenda.now + skew[sender])
        if probe and (sender == 'b' or probe.number % lost_every):
            agenda.after(delay_s, lambda: ends[receiver].heard(probe, agenda.now + skew[receiver]))
        agenda.after(0.02, lambda: tick(sender, receiver))

    tick('a', 'b')
    tick('b', 'a')
    agenda.run(10.0)
    return {name: one.result(agenda.now + skew[name]).links for name, one in ends.items()}


def test_loss_is_found_in_its_direction_and_delay_on_one_clock():
    results = measure(0.03, lost_every=5)
    lossy, clean = results['b']['a'], results['a']['b']
    assert (lossy.lost / lossy.sent, clean.lost) == (pytest.approx(0.2, abs=0.01), 0)
    assert [lossy.round_trip_s, clean.round_trip_s] == pytest.approx([0.06, 0.06])


@pytest.mark.parametrize(
    ('delay_s', 'lost_every', 'least_s', 'most_s'),
    [(0.002, 10**9, 0.16, 0.16), (0.06, 10**9, 0.6, 0.6), (0.01, 20, 0.6, 0.6), (0.05, 4, 0.7, 1)],
)
def test_the_recommended_timing_passes_the_check(delay_s, lost_every, least_s, most_s):
    results = measure(delay_s, lost_every)
    setting = judge(results, (), None)[-1].detail.removeprefix('recommended: ')
    advised = Coordination.model_validate(yaml.safe_load(setting)['coordination'])
    assert least_s <= advised.election_min_s <= most_s
    assert all(one.is_well for one in judge(results, 'ab', advised))
    assert judge(results, 'ab', Coordination())[-1].is_well == (advised.timing == 'lan')


@pytest.mark.parametrize(
    ('lost_every', 'members', 'wrong'),
    [(1, 'ab', 'a to b'), (2, 'ab', 'timing'), (99, 'abc', 'c')],
)
def test_a_dead_link_a_hopeless_one_and_a_missing_member_fail(lost_every, members, wrong):
    findings = judge(measure(0.05, lost_every), members, None)
    assert [one.name for one in findings if not one.is_well] == [wrong]
