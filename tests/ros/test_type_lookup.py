# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot does not depend on the type lookup of Fast DDS, which loses endpoints for good."""

from pathlib import Path

import pytest

from muster.runtime.processes.dds_profile import robot_environment
from muster.runtime.processes.isolation import PROFILE_VARIABLES, simulation_environment

pytestmark = pytest.mark.ros


def looks_up_types(robots, wire) -> bool:
    """Whether a robot that is started now has the threads of that service."""
    robots.only('r1')
    robots.start('r1')
    wire.until(lambda: 'r1' in wire.status, 'the status of the robot')
    threads = Path(f'/proc/{robots.pid("r1")}/task').glob('*/comm')
    return any(one.read_text().startswith('dds.tls.') for one in threads)


@pytest.mark.parametrize('profile', ['none', 'simulation', 'own'])
def test_a_robot_looks_up_types_only_with_a_users_profile(
    profile, robots, wire, monkeypatch, tmp_path
):
    for name in PROFILE_VARIABLES:
        monkeypatch.delenv(name, raising=False)
    own = tmp_path / 'own.xml'
    own.write_text('<profiles xmlns="http://www.eprosima.com"/>')
    chosen = {'simulation': simulation_environment({}), 'own': {PROFILE_VARIABLES[0]: str(own)}}
    for name, value in chosen.get(profile, {}).items():
        monkeypatch.setenv(name, value)
    assert looks_up_types(robots, wire) == (profile == 'own')


def test_a_profile_in_the_working_directory_is_left_alone(monkeypatch, tmp_path):
    monkeypatch.chdir(tmp_path)
    assert robot_environment({})
    (tmp_path / 'DEFAULT_FASTDDS_PROFILES.xml').touch()
    assert not robot_environment({})
