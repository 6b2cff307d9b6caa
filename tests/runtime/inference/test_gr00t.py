# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A GR00T server as the best rung. The stand-in speaks the forms of three releases."""

import io
import pickle
import threading
from contextlib import contextmanager

import msgspec
import numpy as np
import pytest
import zmq
from tiny_models import write_ladder, write_onnx

from muster.core.types import ConfigurationError
from muster.models.serving.respondent import Respondent

RELEASES = ('1.5', '1.6', '1.7')
SERVER = {
    'inputs': {'image': 'video.front'},
    'parts': {'state': {'state.arm': 2, 'state.hand': 1}, 'actions': {'arm': 2, 'hand': 1}},
    'constants': {'language.annotation.human.task_description': 'wave'},
}


class Planted:
    """Unpickling it makes a file."""

    def __init__(self, path):
        self.path = path

    def __reduce__(self):
        return open, (str(self.path), 'w')


class StandIn:
    """Its actions are four steps at twice the state."""

    def __init__(self, release):
        self.release, self.fault, self.requests = release, None, []

    def packed(self, array):
        if self.release == '1.7':
            data = pickle.dumps(array) if array.dtype.hasobject else array.tobytes()
            return {b'nd': True, b'type': array.dtype.str, b'shape': array.shape, b'data': data}
        np.save(file := io.BytesIO(), array)
        return {'__ndarray_class__': True, 'as_npy': file.getvalue()}

    def unpacked(self, packed):
        if self.release == '1.7':
            return np.frombuffer(packed[b'data'], packed[b'type']).reshape(packed[b'shape'])
        return np.load(io.BytesIO(packed['as_npy']))

    def answer(self, request):
        self.requests.append(request)
        is_flat = self.release == '1.5'
        if request['endpoint'] == 'get_modality_config':
            return {'video': {'as_json': '{}' if is_flat else {}}}
        if is_flat:
            given, batch = request['data'], ()
            assert given['annotation.human.task_description'] == ['wave']
        else:
            nested, batch = request['data']['observation'], (1,)
            assert nested['language'] == {'annotation.human.task_description': [['wave']]}
            given = {f'{x}.{name}': nested[x][name] for x in nested for name in nested[x]}
        assert self.unpacked(given['video.front']).shape == (*batch, 1, 2, 4, 3)
        actions = {}
        for name, size in (('arm', 2), ('hand', 1)):
            state = self.unpacked(given[f'state.{name}'])
            assert (state.shape, state.dtype) == ((*batch, 1, size), 'float32')
            actions[f'action.{name}' if is_flat else name] = np.repeat(2 * state, 4, axis=-2)
        actions = self.fault(actions) if self.fault else actions
        return actions if is_flat or 'error' in actions else [actions, {}]


@contextmanager
def serving(stand_in):
    stops = threading.Event()

    def serve():
        while not stops.is_set():
            if socket.poll(20):
                reply = stand_in.answer(msgspec.msgpack.decode(socket.recv()))
                is_raw = isinstance(reply, bytes)
                encoded = msgspec.msgpack.encode(reply, enc_hook=stand_in.packed)
                socket.send(reply if is_raw else encoded)

    with zmq.Context() as context, context.socket(zmq.REP) as socket:
        socket.linger = 0
        port = socket.bind_to_random_port('tcp://127.0.0.1')
        (thread := threading.Thread(target=serve)).start()
        try:
            yield port
        finally:
            stops.set()
            thread.join()


def write_remote(folder, port, **server):
    """The rung on the robot gives four steps at its state."""
    graph = """g (float[1, 3] state, uint8[1, 2, 4, 3] image) => (float[1, 4, 3] actions) {
        shape = Constant<value = int64[3] {1, 4, 3}>()
        actions = Expand(state, shape) }"""
    write_onnx(folder / 'local.onnx', graph)
    remote = {'name': 'server', 'model': f'gr00t://127.0.0.1:{port}', 'server': SERVER | server}
    local = {'name': 'local', 'model': 'local.onnx', 'in_process': True}
    return write_ladder(folder, 'arm', remote, local, period_s=2.0, deadline_s=2.0)


def inputs(first):
    return [first, 2, 3], np.zeros((1, 2, 4, 3), np.uint8)


def served(ladder, first):
    answer = ladder.ask(*inputs(first))
    return answer.rung, answer.outputs['actions'].tolist()


@pytest.mark.parametrize('release', RELEASES)
def test_each_release_gets_its_own_form_and_its_parts_are_joined(tmp_path, release, monkeypatch):
    monkeypatch.setenv('POLICY_KEY', 'secret')
    with serving(stand_in := StandIn(release)) as port:
        path = write_remote(tmp_path, port, api_key_variable='POLICY_KEY')
        with Respondent(path) as ladder:
            for first in (1, 5):
                assert served(ladder, first) == ('server', [[[2 * first, 4, 6]] * 4])
    assert {one['api_token'] for one in stand_in.requests} == {'secret'}


@pytest.mark.parametrize('release', RELEASES)
@pytest.mark.parametrize('fault', ['error', 'objects', 'pickle', 'missing', 'shape'])
def test_the_robot_serves_what_the_server_fails_and_reads_no_pickle(tmp_path, release, fault):
    planted = Planted(tmp_path / 'unpickled')
    faults = {
        'error': lambda actions: {'error': 'no such camera'},
        'objects': lambda actions: dict.fromkeys(actions, np.array([planted])),
        'missing': lambda actions: {},
        'shape': lambda actions: {name: one[..., :1] for name, one in actions.items()},
    }
    stand_in = StandIn(release)
    with serving(stand_in) as port, Respondent(write_remote(tmp_path, port)) as ladder:
        assert served(ladder, 1)[0] == 'server'
        stand_in.fault = faults.get(fault)
        if fault == 'pickle':
            stand_in.answer = lambda request: pickle.dumps(planted)
        assert served(ladder, 4) == ('local', [[[4, 2, 3]] * 4])
        assert ladder.governor.flaws[0]
        stand_in.fault = None
        vars(stand_in).pop('answer', None)
        assert ladder.ask_rung('server', ladder.read(*inputs(5)))[0][0][0, 0, 0] == 10
    assert not planted.path.exists()


@pytest.mark.parametrize(
    ('server', 'words'),
    [
        ({'inputs': {}}, "no input 'image'"),
        ({'constants': {'prompt': 'wave'}}, 'begins with language.'),
        ({'parts': {'state': {'state.arm': 2}}}, 'its last axis has 3'),
        ({'parts': {'joints': {'state.arm': 3}}}, "names 'joints'"),
    ],
)
def test_keys_that_the_server_cannot_take_are_refused_at_the_start(tmp_path, server, words):
    with serving(StandIn('1.7')) as port, pytest.raises(ConfigurationError, match=words):
        Respondent(write_remote(tmp_path, port, **server))
