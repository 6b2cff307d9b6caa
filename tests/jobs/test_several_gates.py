# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A confirmation names its step where a mission has several."""

import pytest
from tests.virtual_plant import Plant, step

from muster.client import RefusedError
from muster.core.ledger.missions import awaits_confirmation


def reach_gate(plant, order):
    plant.run_until(lambda: awaits_confirmation(plant.simulation.ledger.tasks[order.id]))


@pytest.mark.parametrize('squads', ['a', 'ab'])
def test_a_repeated_confirmation_does_not_open_the_next_gate(tmp_path, squads):
    gates = [step('confirm', name='loaded'), step('confirm', name='clear')]
    with Plant(tmp_path, squads) as plant:
        order = plant.client.submit_mission([step('go_to', 's0'), *gates])
        with pytest.raises(RefusedError):
            order.confirm()
        reach_gate(plant, order)
        order.confirm('loaded')
        plant.run(3)
        for late in ('', 'loaded'):
            with pytest.raises(RefusedError, match='step 3'):
                order.confirm(late)
        order.confirm(3)
        plant.finish(order)


def test_the_only_gate_needs_no_name(tmp_path):
    with Plant(tmp_path) as plant:
        order = plant.client.submit_mission([step('go_to', 's0'), step('confirm')])
        reach_gate(plant, order)
        order.confirm()
        plant.finish(order)
