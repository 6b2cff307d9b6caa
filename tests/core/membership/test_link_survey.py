# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A survey finds the loss and delay of a link."""

import pytest

from muster.core.membership.link_survey import LinkSurvey
from muster.simulation.agenda import Agenda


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
