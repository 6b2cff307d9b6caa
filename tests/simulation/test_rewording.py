# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decisions read facts: a shift goes the same way when every sentence has other words."""

import json
import subprocess
import sys
from pathlib import Path

from tests.sweeps import choose

HERE = Path(__file__).parent
SHIFTS = (
    'battery_swapped_under_its_alert',
    'dispensed_load_without_a_name',
    'hand_over_that_no_vehicle_can_reach',
    'silence_through_a_site_change',
    'vehicle_after_a_stop_of_all',
    'robot_stands_in_a_closed_dead_spot',
    'task_of_a_silent_squad',
    'wrong_parcel_after_a_restart',
    'home_behind_a_closed_lane',
    'task_waits_for_a_tool',
    'robot_stops_at_the_edge_of_a_lift',
    'clock_corrected_while_a_vehicle_waits',
)


def play(wording, names):
    files = [HERE / 'shifts' / f'{name}.json' for name in names]
    command = [sys.executable, HERE / 'reworded.py', wording, *files]
    return json.loads(subprocess.run(command, stdout=subprocess.PIPE, check=True).stdout)


def test_other_words_lead_to_the_same_decisions(breadth):
    names = breadth(choose([SHIFTS[first::3] for first in range(3)]), soak=SHIFTS)
    written, reworded = play('as_written', names), play('reworded', names)
    for name in names:
        assert written[name]['texts'] != reworded[name]['texts']
        assert written[name]['decisions'] == reworded[name]['decisions']
        assert not reworded[name]['violation']
