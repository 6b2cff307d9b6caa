# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A revived mission is the same work going on."""

import pytest
from tests.virtual_plant import step, write_plant

from muster.client import RefusedError
from muster.core.types import TaskState
from muster.testing import VirtualTeam

pytestmark = pytest.mark.parametrize('squads', ['aa', 'ab'])
CYCLE = step('command', station='press', command='cycle')
TEND = [step('pick', 'conveyor'), step('drop', 'press'), step('go_to', 's2'), CYCLE]
TEND += [step('pick', 'press'), step('drop', 'slot_1')]


def plant(folder, squads, loads, capacity=1):
    file = write_plant(folder, squads, stations={'press': {'capacity': capacity}})
    handling = {'sight_m': 4, 'containers': ['box']}
    return VirtualTeam(file, loads=loads, handling=handling, start=1.8e9)


def revive(team, order):
    return team.client.task(team.client.perform('revive', task_id=order.id).task_id)


def is_done(team, task):
    return team.client.wait(task.id, 200).state is TaskState.DONE


def pending_command(team):
    def pending():
        command = team.simulation.ledger.stations['press'].command
        return command if command and command.state == 'pending' else None

    team.run_until(lambda: 'press' in team.simulation.ledger.stations and pending(), 200)
    return pending().number


def run_press(team):
    number = pending_command(team)
    for outcome in 'sent', 'done':
        team.client.report_command('press', number, outcome)


def cancel_in_press(team, order):
    team.run_until(lambda: team.locate_load('P').place == 'press')
    team.run(3)
    order.cancel()
    team.run(3)


def test_a_kit_keeps_its_box(tmp_path, squads):
    steps = [step('pick', 'conveyor', name='tote'), step('drop', 'press'), step('pick', 'gauge')]
    steps += [step('drop', 'press', into='tote'), step('pick', 'press'), step('drop', 'slot_1')]
    with plant(tmp_path, squads, {'box': 'conveyor', 'gear': 'gauge'}) as team:
        order = team.client.submit_mission(steps)
        team.run_until(lambda: team.locate_load('gear').carrier, 200)
        order.cancel()
        assert is_done(team, revive(team, order))
        assert {team.locate_load(x).place for x in ('box', 'gear')} == {'slot_1'}


def test_a_mission_unloads_its_own_part(tmp_path, squads):
    with plant(tmp_path, squads, {'P': 'conveyor'}, capacity=2) as team:
        order = team.client.submit_mission(TEND)
        run_press(team)
        order.cancel()
        team.add_load('A', 'conveyor')
        assert is_done(team, team.client.submit('carry_parcel', ['conveyor', 'press']))
        team.move_load('P', (4.3, -2.4))
        assert is_done(team, revive(team, order))
        assert [team.locate_load(x).place for x in 'PA'] == ['slot_1', 'press']


@pytest.mark.parametrize('name', ['', 'P'])
def test_a_blank_that_another_order_has_used_is_not_fetched_again(tmp_path, squads, name):
    pick = step('pick', 'conveyor', parameters={'parcel': name} if name else {})
    with plant(tmp_path, squads, {'P': 'conveyor'}) as team:
        back = [step('pick', 'conveyor'), step('drop', 'conveyor')]
        order = team.client.submit_mission([pick, step('drop', 'slot_2')], on_cancel=back)
        team.run_until(lambda: team.locate_load('P').pose.x > 1)
        order.cancel()
        team.run_until(lambda: not team.simulation.ledger.count_open)
        assert is_done(team, team.client.submit('carry_parcel', ['conveyor', 'slot_1']))
        team.add_load('Q', 'conveyor')
        if name:
            with pytest.raises(RefusedError, match='slot_1'):
                revive(team, order)
        else:
            assert is_done(team, revive(team, order))
            assert [team.locate_load(x).place for x in 'PQ'] == ['slot_1', 'slot_2']


def test_a_mission_whose_part_was_taken_from_the_machine_is_refused(tmp_path, squads):
    with plant(tmp_path, squads, {'P': 'conveyor'}) as team:
        order = team.client.submit_mission(TEND)
        cancel_in_press(team, order)
        assert is_done(team, team.client.submit('carry_parcel', ['press', 'slot_2']))
        with pytest.raises(RefusedError, match='slot_2'):
            revive(team, order)


def test_a_mission_whose_part_another_has_pressed_is_refused(tmp_path, squads):
    with plant(tmp_path, squads, {'P': 'conveyor'}) as team:
        order = team.client.submit_mission(TEND)
        cancel_in_press(team, order)
        other = team.client.submit_mission([step('go_to', 'n2'), CYCLE])
        run_press(team)
        assert is_done(team, other)
        with pytest.raises(RefusedError, match=other.id):
            revive(team, order)


@pytest.mark.parametrize('when', ['unsent', 'before', 'after'])
def test_a_command_that_outlasts_its_mission_runs_once(tmp_path, squads, when):
    with plant(tmp_path, squads, {'P': 'conveyor'}) as team:
        order = team.client.submit_mission(TEND)
        number = pending_command(team)
        if when != 'unsent':
            team.client.report_command('press', number, 'sent')
        order.cancel()
        team.run(3)
        if when == 'before':
            team.client.report_command('press', number, 'done')
        heir = revive(team, order)
        if when == 'unsent':
            run_press(team)
        elif when == 'after':
            team.run(10)
            assert 'outcome_unknown' not in {one.code for one in team.client.alerts()}
            team.client.report_command('press', number, 'done')
        assert is_done(team, heir) and team.locate_load('P').place == 'slot_1'


def test_an_amendment_does_not_hide_a_revival(tmp_path, squads):
    with plant(tmp_path, squads, {}) as team:
        order = team.client.submit('go_to', ['n2'])
        order.cancel()
        heir = revive(team, order)
        team.client.amend(heir.id, labels={'order': '4711'})
        assert is_done(team, heir)
        with pytest.raises(RefusedError, match=heir.id):
            revive(team, order)


def test_successors_go_on_whose_failure_is_on_its_way(tmp_path, squads):
    with plant(tmp_path, squads, {}) as team:
        chain = []
        for _ in range(12):
            before = [one.id for one in chain[-1:]]
            chain.append(team.client.submit('go_to', ['n2'], predecessors=before))
        chain[0].cancel()
        revive(team, chain[0])
        team.run_until(lambda: not team.simulation.ledger.count_open, 300)
        ends = [one for one in team.client.tasks() if one.state is TaskState.DONE]
        ends.sort(key=lambda one: one.ended_at)
        assert [one.spec.labels['revives'] for one in ends] == [one.id for one in chain]
