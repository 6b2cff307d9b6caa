# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Links take over from each other, and no failure makes them send a command twice."""

import pytest
from tests.equipment.cell import TIMEOUT_S, VALID_S, Cell

from muster.client.errors import OutcomeUnknownError
from muster.core.types import TaskState
from muster.extensions.equipment.device import Reading, UnreachableError, Verdict


class Machine:
    """It starts whenever it is told to."""

    def __init__(self):
        self.reading, self.reads = Reading('empty'), 0
        self.started, self.finished = [], []

    async def read(self):
        self.reads += 1
        if self.reading is None:
            raise UnreachableError('no cable')
        return self.reading

    async def prepare(self, command):
        async def start():
            self.started.append(command.number)

        return [start]

    async def verdict(self, command):
        return Verdict('done', values={'force': 4}) if command.number in self.finished else None


@pytest.fixture
def cell(tmp_path):
    with Cell(tmp_path) as one:
        yield one


def after_first_claim(cell, mishap):
    """Let something happen between the commit of `sent` and its answer."""
    report = cell.client.report_command

    async def interrupted(*arguments, **options):
        cell.client.report_command = report
        await report(*arguments, **options)
        mishap()

    cell.client.report_command = interrupted


@pytest.mark.parametrize('squads', [1, 2])
def test_of_two_active_links_one_sends_and_a_third_learns_the_end(tmp_path, squads):
    with Cell(tmp_path, squads) as cell:
        machine = Machine()
        cell.team.client.report_station('press', 'empty')
        task = cell.order('cycle')
        cell.until_command('pending')
        cell.link('a', machine)
        cell.link('b', machine)
        cell.turn()
        assert (len(machine.started), len(cell.errors)) == (1, 1)
        cell.links.clear()
        cell.link('c', machine, rank=0.9)
        machine.finished += machine.started
        assert cell.end_of(task).state is TaskState.DONE
        assert cell.team.client.result(task).values == {'step_1': {'force': 4}}
        assert len(machine.started) == 1


def test_a_spare_link_leaves_the_equipment_alone_and_takes_over_in_time(cell):
    spare = Machine()
    cell.link('a', Machine())
    cell.link('b', spare, rank=0.5)
    cell.run(2 * VALID_S)
    assert not spare.reads
    del cell.links['a']
    cell.until(lambda: spare.reads or cell.station.state != 'empty')
    assert (cell.station.state, cell.station.values) == ('empty', {'_link': 'b'})
    cell.links.clear()
    cell.run(VALID_S + 2)
    assert cell.station.state == 'unknown'


def test_a_link_that_cannot_reach_the_equipment_gives_way(cell):
    first = Machine()
    cell.link('a', first)
    cell.link('b', Machine(), rank=0.9)
    cell.run(2)
    first.reading = None
    cell.until(lambda: cell.station.reason == 'no cable')
    cell.until(lambda: cell.station.state == 'empty')
    for _ in range(20):
        cell.turn()
        assert cell.station.values == {'_link': 'b'}


@pytest.mark.parametrize('dies', [False, True])
def test_a_claim_whose_answer_is_lost_is_sent_only_by_its_link_or_on_a_decision(cell, dies):
    def lose():
        if dies:
            cell.link('a', machine)
        raise OutcomeUnknownError('no answer')

    machine = Machine()
    cell.link('a', machine)
    after_first_claim(cell, lose)
    task = cell.order('cycle')
    cell.until_command('unknown')
    assert (len(machine.started), len(cell.errors)) == (0 if dies else 1, 1)
    if dies:
        cell.team.client.confirm(task, step=1, outcome='repeat')
        cell.until(lambda: machine.started)
    machine.finished += machine.started
    assert (cell.end_of(task).state, len(machine.started)) == (TaskState.DONE, 1)


def test_a_link_that_was_frozen_after_its_claim_starts_nothing(cell):
    machine = Machine()
    cell.link('a', machine)
    after_first_claim(cell, lambda: cell.team.run(TIMEOUT_S))
    assert (cell.end_of(cell.order('cycle')).state, machine.started) == (TaskState.FAILED, [])


def test_odd_readings_are_still_reported(cell):
    machine = Machine()
    cell.link('a', machine)
    machine.reading = Reading('full', values={'curve': [0.5] * 999, 'bar': 6})
    cell.until(lambda: cell.station.values == {'bar': 6, '_link': 'a'})
    machine.reading = Reading('empty', count=1)
    cell.run(2)
    assert (cell.station.state, cell.errors) == ('unknown', [])


def test_a_long_cycle_has_the_time_that_its_step_plans(cell):
    cell.link('a', Machine())
    step = {'kind': 'command', 'station': 'press', 'command': 'cycle', 'duration_s': 25}
    cell.team.client.submit_mission([step])
    cell.until_command('sent')
    cell.run(TIMEOUT_S + 8)
    assert cell.station.command.state == 'sent'
    cell.until_command('unknown')
