# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Every team follows the safe rules, whatever its files say of the editions of release 0.7."""

import json

import pytest
from tests.radio.sites import Site
from tests.radio.test_leaving import dismiss
from tests.runtime.test_growing_teams import write_team

from muster.core.ledger.commands import SetEdition, decode_command
from muster.core.raft.messages import EntryKind
from muster.runtime.equipment_file import read_equipment
from muster.runtime.files.team_file import read_team
from muster.sites.checking import check_file
from muster.testing import VirtualTeam


def top_replica(team):
    return team.leader and team.simulation.robots[team.leader].host.top_replica()


@pytest.mark.parametrize('squads', ['aaa', 'aaab'])
@pytest.mark.parametrize('edition', [1, 2])
def test_no_setting_frees_the_floor_under_a_robot_that_has_left(tmp_path, squads, edition):
    members = {'edition': edition}
    with Site(tmp_path, squads=squads, members=members, leave_keeps_floor=False) as site:
        order = dismiss(site, 0)
        site.run_until(lambda: site.alerts('floor_blocked'))
        assert not site.task(order).state.is_final


@pytest.mark.parametrize('squads', ['aaa', 'aaab'])
def test_one_entry_gives_every_ledger_the_safe_rules(tmp_path, squads):
    with Site(tmp_path, squads=squads, members={'edition': 1}) as site:
        site.run(8.0)
        first = site.leader
        site.switch_off(first)
        site.run(3.0)
        site.switch_on(first)
        site.run(15.0)
        log = top_replica(site).raft.log
        entries = [x for x in log.slice(1, log.last_index + 1) if x.kind is EntryKind.COMMAND]
        commands = [decode_command(one.data) for one in entries if one.data]
        assert [one.edition for one in commands if isinstance(one, SetEdition)] == [2]
        hosts = [one.host for one in site.simulation.robots.values()]
        assert {x.ledger.duty.edition for host in hosts for x in host.replicas.values()} == {2}


@pytest.mark.parametrize(
    ('fields', 'key'),
    [
        *(({'edition': one}, 'edition') for one in (1, 2, '2', 2.0)),
        ({'coordination': {'leave_keeps_floor': False}}, 'leave_keeps_floor'),
    ],
)
def test_the_check_says_that_a_key_can_go(tmp_path, fields, key):
    plain = check_file(write_team(tmp_path, 3, **{name: {} for name in fields.keys() - {key}}))
    report = check_file(write_team(tmp_path, 3, **fields))
    (note,) = set(report.notes) - set(plain.notes)
    assert key in note and report.findings == plain.findings


@pytest.mark.parametrize(('stated', 'voters'), [({}, 7), ({'least_voters': 5}, 5)])
def test_seven_members_vote_above_the_squads_unless_the_file_says_five(tmp_path, stated, voters):
    with VirtualTeam(write_team(tmp_path, 8, between_squads=stated)) as team:
        team.run(15.0)
        assert len(top_replica(team).raft.membership.voters) == voters


@pytest.mark.parametrize(
    ('stated', 'expected'), [({}, True), ({'senses_every_drop': False}, False)]
)
def test_a_drop_stays_counted_unless_the_mapping_says_otherwise(tmp_path, stated, expected):
    team, _ = read_team(write_team(tmp_path, 3, stations={'a': {'reported': True}}))
    fields = {
        'servers': {'plc': {'url': 'opc.tcp://localhost:4840', 'security': 'none'}},
        'stations': {'a': {'server': 'plc', 'count': 'ns=1;s=Count', **stated}},
    }
    (tmp_path / 'equipment.yaml').write_text(json.dumps(fields))
    equipment = read_equipment(tmp_path / 'equipment.yaml', team)
    assert equipment.stations['a'].senses_every_drop == expected
