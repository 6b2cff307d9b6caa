# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A team file's addresses reach DDS where they should, and nowhere else."""

from pathlib import Path
from types import SimpleNamespace

import psutil
import pytest

from muster.core.types import ConfigurationError
from muster.runtime.files.team_file import read_team
from muster.runtime.files.text_file import InputWarning
from muster.runtime.processes.addresses import Addresses, AddressWatch, NoAddressError
from muster.runtime.processes.dds_profile import client_environment, robot_environment
from muster.runtime.processes.dds_sockets import relay_port
from muster.runtime.processes.dds_xml import fast_dds_profile
from muster.runtime.processes.isolation import simulation_environment
from muster.runtime.processes.process_specs import process_specs

TEAM = """
team: lab
world: warehouse
network: subnet
robots:
  - {name: g1_1, start: [-4.8, 3.4, 0], address: 10.83.0.1, interface: wlan0}
  - {name: g1_2, start: [5.2, 3.4, 0], address: 10.83.0.2}
witnesses:
  - {name: laptop, interface: wlp2s0}
skills: {go_to: {}}
"""
PEER = '10.83.0.2'
CYCLONE = {'RMW_IMPLEMENTATION': 'rmw_cyclonedds_cpp'}


@pytest.fixture
def file(tmp_path, monkeypatch):
    """The team file, on the computer of g1_1."""
    addresses = {'eth0': '192.168.123.164', 'wlan0': '10.83.0.1'}
    found = {name: [SimpleNamespace(family=2, address=one)] for name, one in addresses.items()}
    monkeypatch.setattr(psutil, 'net_if_addrs', lambda: found)
    (tmp_path / 'team.yaml').write_text(TEAM)
    return tmp_path / 'team.yaml'


def profile(variables):
    """Its text, with the relay replaced by where that leads."""
    values = variables.values()
    text = ''.join(one if one.startswith('<') else Path(one).read_text() for one in values)
    return text.replace(f'<port>{relay_port((PEER,))}</port>', PEER)


@pytest.mark.parametrize('inherited', [{}, {'ROS_DISTRO': 'humble'}, CYCLONE])
def test_robots_and_clients_get_the_peers_and_not_the_internal_address(file, inherited):
    robot = robot_environment(inherited, read_team(file)[0], 'g1_1')
    client = client_environment({**inherited, 'MUSTER_TEAM': str(file)})
    for text in map(profile, (robot, client)):
        assert '10.83.0.1' in text and '10.83.0.2' in text and '192.168' not in text


@pytest.mark.parametrize('middleware', [{}, CYCLONE])
def test_a_simulation_is_never_told_of_real_robots(file, middleware):
    inherited = {**middleware, 'MUSTER_TEAM': str(file)}
    inherited |= simulation_environment(inherited)
    assert '10.83' not in profile(robot_environment(inherited, read_team(file)[0], 'g1_1'))
    assert not client_environment(inherited)


def test_an_urgent_client_keeps_the_peers_and_the_isolation(file):
    real = {'ROS_DISTRO': 'kilted', 'MUSTER_TEAM': str(file)}
    text = profile(client_environment(real, is_urgent=True))
    assert 'flow_controller' in text and '10.83.0.2' in text
    simulated = real | simulation_environment(real) | {'MUSTER_TEAM': str(file)}
    text = profile(client_environment(simulated, is_urgent=True))
    assert 'flow_controller' in text and '10.83' not in text


@pytest.mark.parametrize(
    'setting',
    [
        CYCLONE,
        {'ROS_DISTRO': 'jazzy'},
        {'FASTDDS_DEFAULT_PROFILES_FILE': 'own.xml'},
        {'ROS_AUTOMATIC_DISCOVERY_RANGE': 'OFF'},
        {'ROS_DISCOVERY_SERVER': '127.0.0.1:11811'},
    ],
)
def test_an_urgent_client_leaves_other_middleware_and_own_settings_alone(setting):
    assert not client_environment({'ROS_DISTRO': 'kilted', **setting}, is_urgent=True)


def test_a_member_on_the_wrong_computer_is_told_what_that_has(file):
    team = read_team(file)[0]
    with pytest.raises(NoAddressError, match=r'wlan0 10\.83\.0\.1'):
        robot_environment({}, team, 'g1_2')
    with pytest.raises(ConfigurationError, match='wlp2s0') as raised:
        robot_environment({}, team, 'laptop')
    assert not isinstance(raised.value, NoAddressError)


def test_a_printed_profile_is_completed_unless_it_was_edited(tmp_path):
    path = tmp_path / 'fastdds.xml'
    inherited = {'FASTDDS_DEFAULT_PROFILES_FILE': str(path)}
    path.write_text(fast_dds_profile(Addresses('10.83.0.1', (PEER,))))
    text = profile(client_environment(inherited))
    assert 'non_blocking_send' in text and PEER in text
    path.write_text(path.read_text().replace('32', '64'))
    assert not client_environment(inherited)


@pytest.mark.parametrize(
    ('interface', 'now', 'restarts'),
    [
        ('wlan0', ['10.83.0.77'], True),
        ('wlan0', [], False),
        ('wlan0', ['169.254.3.4'], False),
        ('wlan0', ['10.83.0.77', '10.83.0.1'], False),
        ('eth0', ['192.168.123.9'], False),
    ],
)
def test_only_a_replaced_address_needs_a_restart(file, monkeypatch, interface, now, restarts):
    monkeypatch.setattr('muster.runtime.processes.addresses.CHECK_S', 0.0)
    watch = AddressWatch('10.83.0.1')
    psutil.net_if_addrs()[interface] = [SimpleNamespace(family=2, address=one) for one in now]
    assert bool(watch.change()) == restarts


def test_a_wrong_team_file_does_not_stop_a_client(tmp_path):
    with pytest.warns(InputWarning, match='MUSTER_TEAM'):
        assert not client_environment({'MUSTER_TEAM': str(tmp_path / 'missing.yaml')})


def test_the_page_of_a_witness_is_given_the_team_file(file, tmp_path):
    specs = process_specs(read_team(file)[0], file, tmp_path, robots=['laptop'], dashboard_port=1)
    assert specs[-1].environment['MUSTER_TEAM'] == str(file)


@pytest.mark.parametrize(
    ('changes', 'cause'),
    [
        ({'10.83.0.2': 'g1.local'}, r'robots\[1\].address'),
        ({'10.83.0.2': '10.83.0.2/24'}, r'robots\[1\].address'),
        ({'10.83.0.2': '127.0.0.1'}, r'robots\[1\].address'),
        (dict.fromkeys(('10.83.0.1', '10.83.0.2'), '192.168.123.164'), 'internal cable'),
        ({'network: subnet': ''}, 'subnet'),
    ],
)
def test_an_address_that_cannot_work_is_a_mistake(file, changes, cause):
    text = TEAM
    for old, new in changes.items():
        text = text.replace(old, new)
    file.write_text(text)
    with pytest.raises(ConfigurationError, match=cause):
        read_team(file)
