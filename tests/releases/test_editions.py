# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A team file's edition decides its defaults, and a running team changes it in one step."""

import dataclasses
import json

import pytest
from click.testing import CliRunner
from tests.radio.sites import Site
from tests.radio.test_leaving import dismiss
from tests.runtime.test_growing_teams import write_team

from muster.cli.commands.init import JOBS, init
from muster.core.editions import CHANGES, FIRST, NEW_DEFAULTS, NEWEST, RELEASES
from muster.core.ledger.features import SUPPORTED, Feature
from muster.core.types import ConfigurationError
from muster.runtime.configure import coordinator_config
from muster.runtime.equipment_file import read_equipment
from muster.runtime.files.team_file import Team, read_team
from muster.scenarios.shifts.generator import draw_shift
from muster.sites.checking import check_file
from muster.testing import VirtualTeam


def settings(team):
    return team.coordination.leave_keeps_floor, team.between_squads.least_voters


def restart(team, folder, name, edition):
    """Restart one member with a team file that names another edition."""
    file = folder / f'team_of_{name}.yaml'
    fields = json.loads((folder / 'team.yaml').read_text()) | {'edition': edition}
    file.write_text(json.dumps(fields))
    read, robot = coordinator_config(*read_team(file), name), team.simulation.robots[name]
    robot.crash()
    robot.config = dataclasses.replace(
        robot.config, edition=read.edition, leave_keeps_floor=read.leave_keeps_floor
    )
    robot.boot()


def committed(team):
    """The editions in all ledgers of all running members."""
    hosts = [one.host for one in team.simulation.robots.values() if one.host]
    return {one.ledger.duty.edition for host in hosts for one in host.replicas.values()}


def keeps_floor(site):
    dismiss(site, 0)
    return 'r1' in site.simulation.ledger.floor


@pytest.mark.parametrize(
    ('fields', 'expected'),
    [
        ({}, (False, 5)),
        ({'edition': 1}, (False, 5)),
        ({'edition': 2}, (True, 7)),
        ({'edition': '2', 'coordination': {'timing': 'wifi'}}, (True, 7)),
        ({'edition': 2, 'coordination': {'leave_keeps_floor': False}}, (False, 7)),
        ({'edition': 2.0, 'between_squads': {'least_voters': 5}}, (True, 5)),
        ({'coordination': {'leave_keeps_floor': True}}, (True, 5)),
    ],
)
def test_the_edition_gives_defaults_and_stated_settings_win(tmp_path, fields, expected):
    team, _ = read_team(write_team(tmp_path, 3, **fields))
    assert settings(team) == expected
    assert settings(Team(**team.model_dump(exclude_unset=True))) == expected


@pytest.mark.parametrize('edition', [0, NEWEST + 1, 2027, '0.7.0', 0.7, True, [2]])
def test_an_unknown_edition_is_refused_with_the_known_ones(tmp_path, edition):
    with pytest.raises(ConfigurationError, match=rf'edition.*`edition: {NEWEST}`'):
        read_team(write_team(tmp_path, 3, edition=edition))


def test_the_table_begins_with_the_defaults_of_the_first_edition(tmp_path):
    team, _ = read_team(write_team(tmp_path, 3))
    for row in NEW_DEFAULTS:
        assert type(getattr(team, row.section)).model_fields[row.key].default == row.before
    assert list(RELEASES) == list(range(FIRST, NEWEST + 1))
    assert {row.edition for row in CHANGES} == set(RELEASES) - {FIRST}


@pytest.mark.parametrize('job', [None, *JOBS])
def test_a_new_project_has_the_newest_edition(tmp_path, job):
    result = CliRunner().invoke(init, [str(tmp_path / 'shop'), *(['--job', job] if job else [])])
    assert result.exit_code == 0, result.output
    team, _ = read_team(tmp_path / 'shop' / 'team.yaml')
    assert (team.edition, settings(team)) == (NEWEST, (True, 7))


def test_check_names_what_the_newest_edition_would_change_for_this_file(tmp_path):
    def named(**fields):
        notes = check_file(write_team(tmp_path, 3, **fields)).edition_changes
        return [row for row in CHANGES if any(row.reason in note for note in notes)]

    assert named() == list(CHANGES)
    assert named(coordination={'leave_keeps_floor': True}) == list(CHANGES[1:])
    assert named(edition=NEWEST) == []


@pytest.mark.parametrize(
    ('edition', 'stated', 'expected'),
    [(1, {}, False), (2, {}, True), (2, {'senses_every_drop': False}, False)],
)
def test_the_edition_decides_whether_a_drop_stays_counted(tmp_path, edition, stated, expected):
    team, _ = read_team(
        write_team(tmp_path, 3, edition=edition, stations={'a': {'reported': True}})
    )
    mapping = {'server': 'plc', 'count': 'ns=1;s=Count', **stated}
    fields = {
        'servers': {'plc': {'url': 'opc.tcp://localhost:4840', 'security': 'none'}},
        'stations': {'a': mapping},
    }
    (tmp_path / 'equipment.yaml').write_text(json.dumps(fields))
    equipment = read_equipment(tmp_path / 'equipment.yaml', team)
    assert equipment.stations['a'].senses_every_drop == expected


def test_shifts_draw_every_edition():
    assert {draw_shift(seed, None, 15.0).team['edition'] for seed in range(12)} == set(RELEASES)


@pytest.mark.parametrize('squads', ['aaa', 'aaab'])
def test_a_new_team_follows_the_edition_of_its_files(tmp_path, squads):
    with Site(tmp_path, squads=squads, members={'edition': 2}) as site:
        site.run_until(lambda: committed(site) == {2}, 10)
        assert keeps_floor(site)
        assert not site.count('editions_differ')


def test_a_stated_setting_wins_over_the_committed_edition(tmp_path):
    with Site(tmp_path, members={'edition': 2}, leave_keeps_floor=False) as site:
        site.run_until(lambda: committed(site) == {2}, 10)
        assert not keeps_floor(site)


def test_the_file_of_the_leader_alone_changes_no_rule(tmp_path):
    with Site(tmp_path) as site:
        site.run(3.0)
        for name in ('r2', 'r3'):
            restart(site, tmp_path, name, 2)
        site.run_until(lambda: site.alerts('editions_differ'), 20)
        site.switch_off('r1')
        site.run_until(lambda: site.leader in ('r2', 'r3'), 20)
        site.run(20.0)
        assert committed(site) == {1} and site.alerts('editions_differ')
        site.client.leave('r1')
        site.run_until(lambda: site.count('robot_left'))
        assert 'r1' not in site.simulation.ledger.floor
        site.run_until(lambda: committed(site) == {2} and not site.alerts('editions_differ'), 20)


@pytest.mark.parametrize('squads', ['aaa', 'aaab'])
@pytest.mark.parametrize(('before', 'after'), [(1, 2), (2, 1)])
def test_a_running_team_changes_with_its_last_member(tmp_path, squads, before, after):
    with Site(tmp_path, squads=squads, members={'edition': before}) as site:
        site.run(6.0)
        cursor, (*first, last) = site.client.cursor(), site.simulation.robots
        for name in first:
            restart(site, tmp_path, name, after)
            site.run(5.0)
        site.run_until(lambda: site.alerts('editions_differ'), 20)
        assert committed(site) == {before} and not site.alerts('files_differ')
        restart(site, tmp_path, last, after)
        event = next(site.client.events(cursor, 30, kinds='edition_changed'))
        assert event.data['edition'] == after
        site.run_until(lambda: committed(site) == {after}, 10)
        site.run_until(lambda: not site.alerts('editions_differ'), 20)
        assert keeps_floor(site) == (after == 2)


def test_no_edition_is_committed_while_a_member_could_not_read_the_entry(tmp_path):
    older = SUPPORTED & ~Feature.EDITIONS
    with Site(tmp_path, members={'edition': 2}, features=older) as site:
        site.run(8.0)
        assert site.simulation.ledger.enabled and committed(site) == {1}


def test_the_voters_above_the_squads_grow_when_the_edition_is_committed(tmp_path):
    def voters():
        top = team.leader and team.simulation.robots[team.leader].host.top_replica()
        return len(top.raft.membership.voters) if top and not top.raft.is_changing else 0

    with VirtualTeam(write_team(tmp_path, 8)) as team:
        team.run(3.0)
        *first, last = team.simulation.robots
        for name in first:
            restart(team, tmp_path, name, 2)
        team.run(8.0)
        assert voters() == 5
        restart(team, tmp_path, last, 2)
        team.run_until(lambda: voters() == 7, 30)
