# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A slice of the table of activities and interruptions, and the table's own completeness."""

import dataclasses
import json
import random
import subprocess
import sys

import interruptions
import pytest
from parts.interruptions import activities, kinds
from parts.interruptions.plant import Plant
from tests.sweeps import turn

from muster.core.operations.table import OPERATIONS
from muster.runtime.faults.failures import FAILURES

NAMES = [one.name for one in activities.ACTIVITIES]
KINDS = [one.name for one in kinds.interruptions()]


def drawn(names):
    return ' '.join(random.Random(turn()).sample(names, 4))


def test_every_row_of_the_products_tables_is_accounted_for():
    assert not activities.uncovered()
    named = {*kinds.FURTHER.split()}.union(*map(str.split, kinds.LEFT_OUT.values()))
    assert named <= {*OPERATIONS, *FAILURES}


def test_a_new_operation_is_played_and_a_new_step_rule_is_missed(monkeypatch):
    monkeypatch.setitem(OPERATIONS, 'rest', dataclasses.replace(OPERATIONS['pause'], name='rest'))
    monkeypatch.setattr(activities, 'RULES', ('twice',))
    assert {'rest', 'rest_unheard'} <= {one.name for one in kinds.interruptions()}
    assert interruptions.report_of([], kinds=5).figures['pairs_missed'] == 5


@pytest.mark.parametrize(
    'flags',
    [
        '-m early -s 1 -a grasping steps_without_radio -i stop_of_all_unheard cancel short_gap',
        '-m early -s 1 -a carrying_as_pair hand_over -i long_gap hold_unheard',
        '-m late -s 1 -a sitting_down -i input_silent input_late input_frozen input_other_clock',
        '-m early -s 2 -a queueing making_way -i leave leave_unheard',
        '-m early -s 2 -a dropping machine_cycle -i revive take_control',
        '-m early -s 1 -a walking_back queueing -i take_control revive',
        '-m late -s 2 -a clean_up dispensing -i revive revive_unheard',
        # The committed source chooses these, so later commits try other pairs.
        pytest.param(
            f'--quick -a {drawn(NAMES)} -i {drawn(KINDS)}',
            id='drawn',
        ),
    ],
)
def test_a_slice_of_the_table_passes(flags):
    command = [sys.executable, interruptions.__file__, '--json', '--jobs', '1', *flags.split()]
    finished = subprocess.run(command, capture_output=True, text=True)
    assert finished.returncode == 0, finished.stderr
    figures = json.loads(finished.stdout.splitlines()[-1])['figures']
    assert figures['pairs'] >= 4
    assert figures['pairs_missed'] == figures['violations'] == figures['unfinished'] == 0


def test_a_hand_over_fails_if_its_tote_is_taken_off_the_vehicle():
    hand_over = activities.ACTIVITIES[NAMES.index('hand_over')]
    with Plant(hand_over.setup, squads=1, seed=1) as plant:
        plant.run(2)
        hand_over.begin(plant)
        assert plant.wait(lambda: plant.locate_load('tote').carrier == 'agv', 100)
        plant.run(6)
        plant.remove_load('tote')
        assert plant.wait(lambda: not plant.open_tasks, 200)
        order = plant.simulation.ledger.tasks['task_0003']
        assert (order.state.name, 'tote' in order.detail) == ('FAILED', True)
