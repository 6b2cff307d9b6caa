# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A seed can be written as a scenario, which `muster rehearse` plays in the same way."""

import shlex

import pytest
from click.testing import CliRunner
from tests.simulation.small_shifts import fall, in_the_rooms, order

from muster.cli.main import cli
from muster.core.types import ConfigurationError
from muster.runtime.files.scenario_file import read_scenario
from muster.selftest.shifts.run import run_shift
from muster.selftest.shifts.shift_file import shift_in, shift_text, write_scenario
from muster.simulation.faults import Stall
from muster.testing import VirtualTeam

SHIFT = in_the_rooms(
    fall(1.0, 'r2'), order(2.0, 'west'), seconds=3.0, faults=(Stall(2.0, 1.0, 'r1'),)
)


def muster(line):
    return CliRunner().invoke(cli, shlex.split(line.removeprefix('muster ')))


def test_the_printed_command_repeats_the_trace(tmp_path):
    (file := tmp_path / 'shift.json').write_text(shift_text(SHIFT))
    told = muster(f'simulate --group shifts --replay {file} --scenario {tmp_path}/new').stdout
    assert muster(f'{told} --trace').stdout.splitlines() == list(run_shift(SHIFT).trace)


@pytest.mark.parametrize('group', ['floors --rules', 'vehicles', 'shifts'])
def test_a_seed_is_written_as_valid_files_and_overwrites_nothing(tmp_path, group):
    line = f'simulate --group {group} --robots 2 --seeds 1 --scenario {tmp_path}/new'
    assert (muster(line).exit_code, muster(line).exit_code) == (0, 2)
    stage = read_scenario(tmp_path / 'new/scenario.yaml')
    assert len(stage.team.robots) == 2 and shift_in(stage, 1).events


def test_a_shift_is_refused_where_it_would_be_left_out_or_is_wrong(tmp_path):
    file = write_scenario(SHIFT, tmp_path)
    for play in (read_scenario(file).for_processes, lambda: VirtualTeam(scenario=file)):
        with pytest.raises(ConfigurationError, match='muster rehearse'):
            play()
    file.write_text(file.read_text().replace('r1', 'r9'))
    with pytest.raises(ConfigurationError, match='r9'):
        shift_in(read_scenario(file), 0)
