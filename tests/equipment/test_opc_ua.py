# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The link against node-opcua, encrypted and with a login. The team runs in virtual time."""

import asyncio
import json

import pytest
from click.testing import CliRunner
from tests.equipment.cell import Cell, write_team
from tests.equipment.press import Press

from muster.cli.main import cli
from muster.core.stations import StationCommand
from muster.core.types import TaskState
from muster.extensions.equipment.plant import Plant
from muster.runtime.equipment_file import ServerEntry, read_equipment

pytestmark = pytest.mark.slow
MAPPING = """\
servers: {plc: SERVER}
stations:
  press:
    server: plc
    state: {node: @State, ready: [1], full: [2], faulty: [3]}
    count: @Parts
    loads: @Part
    values: {force: @Force}
    commands:
      cycle:
        write: {@Program: $parameters.program, @Request: $number}
        defaults: {program: 1}
        done: {@Done: $number}
        failed: {@Failed: $number}
        values: {force: @Force}
      start:
        call: {object: @Press, method: @Start, arguments: [$number]}
      stale: {write: {@Request: $number}, done: {@State: 1}}
      forbidden: {write: {@Cycles: 7, @Request: $number}}
      misspelt: {write: {@Request: $number}, done: {@Dome: $number}}
      guarded:
        write: {@Request: $number}
        done: {@Done: $number}
        withdraw: {write: {@Request: 0}, idle: {@State: 1}}
""".replace('@', 'nsu=urn:press;s=')


@pytest.fixture(scope='module')
def server(tmp_path_factory):
    with Press(tmp_path_factory.mktemp('press')) as one:
        yield one


@pytest.fixture
def press(server):
    server.set(reset=True)
    return server


def write_files(folder, entry):
    return write_team(folder, MAPPING.replace('SERVER', json.dumps(entry)))


@pytest.fixture
def cell(press, tmp_path, monkeypatch):
    monkeypatch.setattr('muster.extensions.equipment.opc_ua_session.RETRY_S', 0.0)
    path = write_files(tmp_path, press.entry).with_name('equipment.yaml')
    with Cell(tmp_path) as one:
        plant = one.open(Plant(read_equipment(path), path, team='cell', environment={}))
        one.link('a', plant.devices['press'])
        one.until(lambda: one.station.count == 0)
        yield one


def test_only_good_and_mapped_values_make_a_state(cell, press):
    press.set(Parts=1, Part='007 ', Force=None)
    cell.until(lambda: cell.station.loads == ('007',))
    assert (cell.station.count, cell.station.values['force']) == (1, None)
    for change, state, word in (
        ({'quality': {'State': 'BadSensorFailure'}}, 'unknown', 'BadSensorFailure'),
        ({'quality': {'Parts': 'UncertainLastUsableValue'}}, 'unknown', 'Uncertain'),
        ({'quality': {'Force': 'BadSensorFailure'}, 'State': 3, 'Force': 2}, 'faulty', '3'),
        ({'State': 77}, 'unknown', '77'),
    ):
        press.set(**change)
        cell.run(2)
        assert (cell.station.state, word in cell.station.reason) == (state, True)
    cell.order('cycle')
    cell.run(5)
    assert (press['Cycles'], cell.station.values['force']) == (0, None)


def test_a_cycle_outlasts_a_restart_and_ends_only_on_a_good_value(cell, press):
    task = cell.order('cycle', program=12)
    cell.until(lambda: press['Cycles'])
    press.kill()
    cell.until(lambda: cell.station.state == 'unknown')
    press.start()
    cell.until(lambda: cell.station.state == 'full')
    press.set(finish='Done', quality={'Done': 'UncertainLastUsableValue'})
    cell.until_command('unknown')
    press.set(quality={})
    assert cell.end_of(task).state is TaskState.DONE
    assert cell.team.client.result(task).values == {'step_1': {'force': 41.5}}
    assert (press['Cycles'], press['Program']) == (1, 12)


def test_a_write_with_a_doubtful_answer_is_not_repeated(cell, press):
    press.set(answer='BadTimeout')
    task = cell.order('cycle')
    cell.until_command('unknown')
    press.set(finish='Failed')
    assert (cell.end_of(task).state, press['Cycles']) == (TaskState.FAILED, 1)


@pytest.mark.parametrize('cancels', [False, True])
def test_a_request_that_was_given_up_is_withdrawn_and_never_starts(cell, press, cancels):
    press.set(halted=True)
    task = cell.order('guarded')
    cell.until(lambda: press['Request'])
    if cancels:
        cell.team.client.cancel(task)
    else:
        cell.until_command('unknown')
        cell.team.client.confirm(task, step=1, outcome='failed')
    cell.until_command('failed')
    assert press.set(halted=False)['Cycles'] == 0


def test_a_repetition_is_sent_only_after_the_first_request_was_withdrawn(cell, press):
    press.set(halted=True)
    task = cell.order('guarded')
    cell.until_command('unknown')
    first = press['Request']
    cell.team.client.confirm(task, step=1, outcome='repeat')
    cell.until(lambda: press['Request'] != first)
    assert (press['Request'], cell.station.command.state) == (0, 'pending')
    cell.until(lambda: press['Request'])
    press.set(halted=False)
    press.set(finish='Done')
    assert (cell.end_of(task).state, press['Cycles']) == (TaskState.DONE, 1)


def test_a_cycle_that_begins_during_its_withdrawal_keeps_the_station_closed(cell, press):
    press.set(halted=True)
    task = cell.order('guarded')
    cell.until(lambda: press['Request'])
    cell.team.client.cancel(task)
    cell.until(lambda: not press['Request'])
    press.set(State=2)
    cell.run(10)
    assert cell.station.command.is_open
    press.set(State=1)
    cell.until_command('failed')


def test_without_a_withdrawal_the_station_waits_for_a_person(cell, press):
    press.set(halted=True)
    client, task = cell.team.client, cell.order('cycle')
    cell.until_command('unknown')
    client.confirm(task, step=1, outcome='failed')
    cell.until(lambda: [one.code for one in client.alerts()] == ['station_blocked'])
    assert cell.station.command.is_open and press['Request']
    client.apply_remedy(client.alerts()[0].remedies[0])
    cell.until_command('failed')


def test_check_names_the_commands_that_cannot_be_withdrawn(tmp_path):
    file = write_files(tmp_path, {'url': 'opc.tcp://127.0.0.1:4840', 'security': 'none'})
    output = CliRunner().invoke(cli, ['check', str(file)]).output
    assert 'commands.cycle' in output and 'commands.guarded' not in output


def test_a_method_returns_its_result(cell, press):
    task = cell.order('start')
    assert cell.end_of(task).state is TaskState.DONE
    assert cell.team.client.result(task).values == {'step_1': {'result': 1}}
    assert press['Request'] == cell.station.command.number


def test_a_command_that_cannot_work_fails_without_a_cycle(cell, press):
    for command, parameters, words in (
        ('cycle', {'program': 70000}, 'UInt16'),
        ('cycle', {'programme': 1}, 'programme'),
        ('weld', {}, 'line 9'),
        ('stale', {}, 'line 18'),
        ('forbidden', {}, 'BadNotWritable'),
        ('misspelt', {}, 'line 20'),
    ):
        task = cell.end_of(cell.order(command, **parameters))
        assert task.state is TaskState.FAILED
        assert words in task.detail
    assert press['Cycles'] == 0


PLAIN = {'security': 'none', 'certificate_file': '', 'key_file': '', 'server_certificate_file': ''}


@pytest.mark.parametrize(
    ('change', 'state', 'words'),
    [
        (PLAIN, 'ready', 'line 20'),
        ({'security': 'Aes128Sha256RsaOaep'}, 'ready', 'Dome'),
        ({'security': 'Aes256Sha256RsaPss'}, 'ready', 'Dome'),
        ({'password_file': '', 'password_variable': 'PLC_WORD'}, 'unknown', 'password'),
        ({'password_file': 'absent'}, 'unknown', 'absent'),
        ({'key_file': 'team.yaml'}, 'unknown', 'PEM'),
        ({'server_certificate_file': 'other.pem'}, 'unknown', '127.0.0.1'),
    ],
)
def test_read_tries_the_login_and_the_mapping(press, tmp_path, change, state, words):
    (tmp_path / 'other.pem').write_bytes((press.folder / 'muster.pem').read_bytes())
    command = ['equipment', 'read', str(write_files(tmp_path, press.entry | change)), '--json']
    result = CliRunner().invoke(cli, command, env={'PLC_WORD': 'not-the-word'})
    found = json.loads(result.stdout)['press']
    assert (result.exit_code, found['state'], press['Cycles']) == (1, state, 0)
    assert words in found['errors'][0]
    assert 'not-the-word' not in result.output


def test_a_login_may_take_longer_than_an_answer(press, tmp_path, monkeypatch):
    from muster.extensions.equipment import opc_ua_session

    monkeypatch.setattr(opc_ua_session, 'ANSWER_S', 1.0)
    press.set(login_ms=1300)
    session = opc_ua_session.Session(ServerEntry(**press.entry, login_s=30), tmp_path)

    async def log_in():
        async with session.connected():
            node = session.node_id('nsu=urn:press;s=State')
        await session.close()
        return node

    assert not asyncio.run(log_in()).is_null()


def remap(cell, press, folder, fields):
    """Replace the link by a new one with another mapping."""
    station = f'{{server: plc, {fields}}}'.replace('@', 'nsu=urn:press;s=')
    path = folder / 'other.yaml'
    path.write_text(f'servers: {{plc: {json.dumps(press.entry)}}}\nstations: {{press: {station}}}')
    plant = cell.open(Plant(read_equipment(path), path, team='cell', environment={}))
    cell.link('a', plant.devices['press'])
    return plant


def test_a_state_needs_all_its_nodes_and_a_running_program(cell, press, tmp_path):
    states = '{node: @State, ready: [1], full: [2], faulty: [3]}, {node: @Door, ready: [true]}'
    plant = remap(cell, press, tmp_path, f'life: @Life, state: [{states}]')
    for change, state in (
        ({'State': 2}, 'full'),
        ({'Door': False}, 'unknown'),
        ({'State': 3}, 'faulty'),
        ({'State': 1, 'Door': True}, 'ready'),
        ({'halted': True}, 'unknown'),
    ):
        press.set(**change)
        cell.run(5)
        assert cell.station.state == state
    cell.link('a', plant.devices['press'])
    for _ in range(10):  # A link that takes over does not believe the values either.
        cell.turn()
        assert (cell.station.state, 'Life' in cell.station.reason) == ('unknown', True)
    press.set(halted=False)
    cell.until(lambda: cell.station.state == 'ready')


def test_a_namespace_that_appears_after_the_login_is_found(cell, press, tmp_path):
    remap(cell, press, tmp_path, 'count: nsu=urn:late;s=Parts')
    cell.until(lambda: cell.station.state == 'unknown')
    press.set(load='urn:late')
    cell.until(lambda: cell.station.count == 1)


def test_numbers_wrap_and_skip_retained_values_also_across_a_takeover(cell, press, tmp_path):
    job = 'write: {@Job: $number}, done: {@JobDone: $number}, failed: {@Failed: $number}'
    plant = remap(cell, press, tmp_path, f'count: @Parts, commands: {{job: {{{job}}}}}')
    device = plant.devices['press']
    press.set(Job=127, JobDone=2, Failed=1)
    for number, free in {126: 126, 127: 3, 128: 3, 131: 4, 127_005: 5}.items():
        assert cell.call(device.free_number(StationCommand(number=number, name='job'))) == free
    task = cell.order('job')
    cell.until(lambda: press['Cycles'])
    cell.link('a', device)
    assert cell.end_of(task).state is TaskState.DONE
    assert (cell.station.command.number, press['Job'], press['Cycles']) == (1, 3, 1)


def test_a_start_bit_is_cleared_and_a_float_ends_a_command(cell, press, tmp_path):
    go = 'write: {@Go: true}, done: {@Over: true, @Force: 12.3}, reset: {@Go: false}'
    remap(cell, press, tmp_path, f'count: @Parts, commands: {{go: {{{go}}}}}')
    press.set(Force=12.3, Go=True, Over=True)  # An earlier link has died before its reset.
    for task in [cell.order('go'), cell.order('go')]:
        assert cell.end_of(task).state is TaskState.DONE
    assert (press['Cycles'], press['Go']) == (2, False)


def test_a_method_refuses_by_its_output(cell, press, tmp_path):
    run = 'call: {object: @Press, method: @Run, accepted: [0]}'
    remap(cell, press, tmp_path, f'count: @Parts, commands: {{run: {{{run}}}}}')
    for refusal, code in ((3, 'Good'), (3, 'Uncertain'), (0, 'Good')):
        press.set(refusal=refusal, answer=code)
        assert cell.end_of(cell.order('run')).state.name == ('FAILED' if refusal else 'DONE')
    assert press['Cycles'] == 1


def test_a_bad_quality_before_the_start_only_delays_it(cell, press):
    press.set(quality={'Done': 'BadWaitingForInitialData'})
    task = cell.order('cycle')
    cell.until(lambda: 'BadWaitingForInitialData' in cell.station.reason)
    assert press.set(quality={})['Cycles'] == 0
    cell.until(lambda: press['Cycles'])
    press.set(finish='Done')
    assert (cell.end_of(task).state, cell.errors) == (TaskState.DONE, [])


def test_values_are_compared_with_the_types_of_their_nodes(cell, press, tmp_path):
    fields = (
        'state: {node: @State, ready: [idle], full: [2]}, count: @Door, commands: {x: {'
        'write: {@Go: $number, @Program: 7}, done: {@Parts: 300}, failed: {@Press: 1}, '
        'call: {object: @Press, method: @Start, arguments: [$task]}}}'
    )
    mistakes = cell.call(remap(cell, press, tmp_path, fields).mistakes('press'))
    at = [one.split(': ')[1].rpartition('.')[2] for one in mistakes]
    assert at == ['ready', 'write', 'done', 'failed', 'arguments']


def test_a_value_that_the_server_clamps_starts_nothing(cell, press):
    cell.order('cycle', program=9001)
    cell.until_command('unknown')
    assert (press['Program'], press['Cycles']) == (9000, 0)
