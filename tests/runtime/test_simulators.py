# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Choosing a simulator: what each lacks, and finding Gazebo."""

from pathlib import Path

import pytest
from click.testing import CliRunner

from muster.cli.main import cli
from muster.runtime.faults.failures import FAILURES
from muster.runtime.files.share import share_folder
from muster.runtime.processes.gazebo import PACKAGES, find_python, transport_environment
from muster.runtime.simulators import FEATURES, LACKS


def test_only_known_features_and_failures_are_declared():
    assert set().union(*LACKS.values()) <= {*FEATURES, *FAILURES}


@pytest.mark.parametrize('command', ['demo', 'up'])
def test_a_missing_gazebo_gets_advice(command, tmp_path):
    arguments = [command, '--simulator', 'gazebo', '--runs', str(tmp_path)]
    result = CliRunner().invoke(cli, arguments, env={'GAZEBO_HOME': str(tmp_path)})
    assert result.exit_code == 2
    assert 'run `make gazebo`' in result.output
    assert not list(tmp_path.iterdir())


def test_the_advice_names_what_make_installs():
    assert f'GAZEBO := {PACKAGES} ' in (share_folder() / 'Makefile').read_text()


def test_a_scenario_with_a_failure_that_gazebo_lacks_is_refused(tmp_path):
    (scenario := tmp_path / 'wet.yaml').write_text(
        'title: Wet\nteam: trio\ntime_limit_s: 60\n'
        'tasks: [{name: a, at: 1, kind: go_to, stops: [north_mid]}]\n'
        'faults: [{at: 2, target: g1_1, failure: slippery_floor}]'
    )
    result = CliRunner().invoke(cli, ['demo', str(scenario), '--simulator', 'gazebo'])
    assert result.exit_code == 2
    assert 'Gazebo does not support the failure slippery_floor; use PyBullet' in result.output


@pytest.mark.parametrize('has_bindings', [True, False])
def test_an_installation_counts_only_with_its_bindings(has_bindings, tmp_path):
    python = Path(tmp_path, 'bin', 'python3')
    python.parent.mkdir()
    python.write_text(f'#!/bin/sh\nexit {int(not has_bindings)}\n')
    python.chmod(0o755)
    assert find_python({'GAZEBO_HOME': str(tmp_path)}) == (python if has_bindings else None)


def test_each_run_has_its_own_partition_unless_one_is_named():
    one, other = (transport_environment({}, allows_network=False) for _ in range(2))
    assert one['GZ_PARTITION'] != other['GZ_PARTITION']
    assert one['GZ_IP'] == '127.0.0.1'
    assert transport_environment({'GZ_PARTITION': 'lab'}, True) == {'GZ_PARTITION': 'lab'}
