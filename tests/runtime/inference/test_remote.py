# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A policy server is the best rung, and a rung on the robot serves whatever it does not."""

import asyncio
import signal

import msgspec
import pytest
from aiohttp import test_utils, web
from policy_server import FAULTS, running
from tests.waiting import wait_until
from tiny_models import write_ladder, write_onnx

from muster.core.types import ConfigurationError
from muster.models.rollout.package import make_package, read_received, require_own_code
from muster.models.serving.ladder_file import read_ladder
from muster.models.serving.remote.openpi import PolicyClient, encode
from muster.models.serving.respondent import Respondent

SERVER = {'inputs': {'state': 'observation.state'}, 'constants': {'prompt': 'wave'}}


def write_remote(folder, port, in_process=True, deadline_s=2.0, **server):
    """The server doubles its input, and the rung on the robot returns it."""
    graph = 'g (float[1, 2] state) => (float[1, 2] actions) { actions = Identity(state) }'
    write_onnx(folder / 'local.onnx', graph)
    remote = {'name': 'server', 'model': f'ws://127.0.0.1:{port}', 'server': SERVER | server}
    local = {'name': 'local', 'model': 'local.onnx', 'in_process': in_process}
    return write_ladder(folder, 'arm', remote, local, period_s=deadline_s, deadline_s=deadline_s)


def served(ladder, value):
    answer = ladder.ask([value, 1])
    assert answer.outputs['actions'].dtype == 'float32'
    return answer.rung, answer.outputs['actions'].tolist()


@pytest.fixture(scope='module')
def port():
    with running() as (_, port):
        yield port


@pytest.mark.parametrize('fault', FAULTS)
def test_the_robot_serves_the_request_on_which_the_server_fails(tmp_path, port, fault):
    with Respondent(write_remote(tmp_path, port)) as ladder:
        assert served(ladder, 3) == ('server', [[6, 2]])
        assert served(ladder, FAULTS[fault]) == ('local', [[FAULTS[fault], 1]])
        assert ladder.governor.flaws[0]
        assert ladder.ask_rung('server', ladder.read([5, 1]))[0][0].tolist() == [[10, 2]]


def test_an_input_of_bytes_reaches_the_server_as_a_text(tmp_path, port):
    path = write_remote(tmp_path, port, constants={}, texts=['prompt'])
    with pytest.raises(ConfigurationError, match='no uint8 input of that name'):
        Respondent(path)
    inputs = 'float[1, 2] state, uint8[1, n] prompt'
    graph = f'g ({inputs}) => (float[1, 2] actions) {{ actions = Identity(state) }}'
    write_onnx(tmp_path / 'local.onnx', graph)
    with Respondent(path) as ladder:
        answer = ladder.ask([3, 1], [list(b'wave')])
        assert (answer.rung, answer.values[0].tolist()) == ('server', [[6, 2]])


@pytest.mark.slow
def test_a_frozen_server_is_replaced_in_time_and_returns_by_itself(tmp_path):
    with running() as (server, port), Respondent(write_remote(tmp_path, port, False)) as ladder:
        assert served(ladder, 3)[0] == 'server'
        server.send_signal(signal.SIGSTOP)
        assert served(ladder, 4) == ('local', [[4, 1]])
        server.send_signal(signal.SIGCONT)
        wait_until(lambda: ladder.governor.name == 'server')
        assert served(ladder, 5) == ('server', [[10, 2]])


def test_a_ladder_starts_without_its_server(tmp_path):
    with running() as (_, port):
        pass
    with Respondent(write_remote(tmp_path, port)) as ladder:
        assert served(ladder, 3) == ('local', [[3, 1]])


def test_the_key_comes_from_the_environment(tmp_path, monkeypatch):
    monkeypatch.setenv('SERVER_AUTHORIZATION', 'Api-Key secret')
    with running() as (_, port):
        file = write_remote(tmp_path, port, api_key_variable='POLICY_KEY')
        with pytest.raises(ConfigurationError, match='POLICY_KEY'):
            Respondent(file)
        for key, rung in (('secret', 'server'), ('wrong', 'local')):
            monkeypatch.setenv('POLICY_KEY', key)
            with Respondent(file) as ladder:
                assert served(ladder, 3)[0] == rung
                assert key not in ladder.governor.flaws[0]


def test_mistakes_are_named(tmp_path, port):
    with pytest.raises(ConfigurationError, match='image'):
        Respondent(write_remote(tmp_path, port, inputs={'image': 'image'}))
    with pytest.raises(ConfigurationError, match='on the robot'):
        Respondent(write_ladder(tmp_path, 'arm', {'name': 'a', 'model': f'ws://127.0.0.1:{port}'}))


def test_a_roll_out_may_keep_the_server_but_not_name_another(tmp_path, port):
    own = read_ladder(write_remote(tmp_path, port))[0]
    (tmp_path / 'scratch').mkdir()

    def receive(port):
        package = make_package(write_remote(tmp_path, port), tmp_path / 'scratch')
        assert len(package.version.files) == 2
        require_own_code(read_received(package.ladder_file, package.version), own)

    receive(port)
    with pytest.raises(ConfigurationError, match=str(port + 1)):
        receive(port + 1)


@pytest.mark.parametrize('is_closed', [False, True])
def test_an_idle_client_answers_pings_and_reconnects_if_the_server_has_closed(is_closed):
    async def play():
        peers, pongs = [], asyncio.Queue()

        async def serve(request):
            peers.append(peer := web.WebSocketResponse(autoping=False))
            await peer.prepare(request)
            await peer.send_bytes(msgspec.msgpack.encode({}))
            async for message in peer:
                if message.type is web.WSMsgType.PONG:
                    pongs.put_nowait(message)
                else:
                    await peer.send_bytes(msgspec.msgpack.encode(len(peers)))
            return peer

        app = web.Application()
        app.router.add_get('/', serve)
        async with test_utils.TestServer(app) as server:
            client = PolicyClient(f'ws://127.0.0.1:{server.port}')
            assert await client.infer(encode({})) == 1
            await peers[0].ping()
            await pongs.get()
            if is_closed:
                await peers[0].close()
                await asyncio.wait([client._next])
            assert await client.infer(encode({})) == 1 + is_closed
            await client.close()

    asyncio.run(asyncio.wait_for(play(), 20))
