# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A client of the policy server of NVIDIA's Isaac GR00T: msgpack on a ZeroMQ request socket.

Its releases differ. N1.5 takes flat keys and no batch axis, and later ones take nested maps. Up to
N1.6 arrays are .npy files, and later they have the form of msgpack-numpy. The client learns the
first from the server's description of its inputs, and the second from its first actions.

Arrays are decoded from raw numbers only. Both forms can hold pickles, which are refused.

Keys begin with `video.`, `state.` or `language.`, and `parts` splits a tensor into the model's
groups of joints:

    rungs:
      - name: server
        model: gr00t://192.168.1.20:5555
        server:
          inputs: {image: video.front}
          parts:
            state: {state.single_arm: 5, state.gripper: 1}
            actions: {single_arm: 5, gripper: 1}
          constants: {language.annotation.human.task_description: pick up the box}
      - {name: on_board, model: small.onnx, speed_factor: 0.5}

muster adds the axes for the batch and the time. It refuses the earliest servers, which send
pickles. GR00T's connection is not encrypted.
"""

from __future__ import annotations

import io
from collections.abc import Mapping
from typing import Any

import msgspec
import numpy as np
import zmq
import zmq.asyncio

from muster.models.selection.signature import NUMBERS
from muster.models.selection.verdict import Values
from muster.models.serving.remote.protocol import MOST_BYTES, ServerError, value_in

RANKS = {'video': 5, 'state': 3}
"""The axes of an input, of which the first two are the batch and the time."""
NPY = '__ndarray_class__'


class Gr00tClient:
    """A `Client`. A socket whose request has failed is closed, so no late reply can arrive."""

    def __init__(self, url: str, api_key: str = '') -> None:
        self._address = 'tcp://' + url.partition('://')[2].rstrip('/')
        self._token = {'api_token': api_key} if api_key else {}
        self._socket: zmq.asyncio.Socket | None = None
        self._is_flat = False
        self._uses_npy: bool | None = None
        """Until it is known, arrays are sent in both forms."""

    async def act(self, observation: Mapping[str, Any], keys: list[str]) -> list[Values]:
        try:
            if self._socket is None:
                await self._connect()
            reply = await self._call('get_action', data=self._data(observation))
            actions = reply[0] if isinstance(reply, list) and reply else reply
            packed = [value_in(actions, x, f'action.{x}', x.removeprefix('action.')) for x in keys]
            arrays = [_unpacked(*one) for one in zip(keys, packed, strict=True)]
        except BaseException:
            await self.close()
            raise
        self._uses_npy = NPY in packed[0]
        return arrays

    async def close(self) -> None:
        socket, self._socket, self._uses_npy = self._socket, None, None
        if socket is not None:
            socket.close(linger=0)

    async def _connect(self) -> None:
        self._socket = socket = zmq.asyncio.Context.instance().socket(zmq.REQ)
        socket.setsockopt(zmq.MAXMSGSIZE, MOST_BYTES)
        socket.setsockopt(zmq.IPV6, '[' in self._address)
        try:
            socket.connect(self._address)
        except zmq.ZMQError as error:
            raise ServerError(f'{self._address} is no address: {error}') from error
        inputs = await self._call('get_modality_config')
        described = inputs.values() if isinstance(inputs, dict) else ()
        self._is_flat = any(
            isinstance(one, dict) and isinstance(one.get('as_json'), str) for one in described
        )

    async def _call(self, endpoint: str, **more: object) -> Any:
        assert self._socket is not None
        request = {'endpoint': endpoint, **more, **self._token}
        try:
            await self._socket.send(msgspec.msgpack.encode(request, enc_hook=self._packed))
            reply = msgspec.msgpack.decode(await self._socket.recv())
        except zmq.ZMQError as error:
            raise ServerError(str(error)) from error
        except (msgspec.DecodeError, RecursionError) as error:
            raise ServerError(
                'its reply is not msgpack; early releases of GR00T send pickles, which are never '
                'read, so run a current one'
            ) from error
        if isinstance(reply, dict) and 'error' in reply:
            raise ServerError(str(reply['error']))
        return reply

    def _data(self, observation: Mapping[str, Any]) -> dict[str, Any]:
        flat: dict[str, Any] = {}
        nested: dict[str, dict[str, Any]] = {'video': {}, 'state': {}, 'language': {}}
        for key, value in observation.items():
            kind, _, name = key.partition('.')
            if kind == 'language':
                flat[name], nested[kind][name] = [value], [[value]]
            else:
                array = value.astype(np.float32) if kind == 'state' else value
                nested[kind][name] = array.reshape((1,) * (RANKS[kind] - array.ndim) + array.shape)
                flat[key] = nested[kind][name][0]
        return flat if self._is_flat else {'observation': nested, 'options': None}

    def _packed(self, array: Values) -> dict[Any, Any]:
        packed: dict[Any, Any] = {}
        if self._uses_npy is not False:
            np.save(file := io.BytesIO(), array, allow_pickle=False)
            packed |= {NPY: True, 'as_npy': file.getvalue()}
        if self._uses_npy is not True:
            packed |= {b'nd': True, b'type': array.dtype.str, b'kind': b''}
            packed |= {b'shape': array.shape, b'data': array.tobytes()}
        return packed


def _unpacked(key: str, packed: Any) -> Values:
    try:
        if NPY in packed:
            file = io.BytesIO(packed['as_npy'])
            np.lib.format.read_magic(file)
            shape, is_fortran, dtype = np.lib.format.read_array_header_1_0(file)
            data = file.read()
        else:
            shape, is_fortran, dtype = packed[b'shape'], False, np.dtype(str(packed[b'type']))
            data = packed[b'data']
        if dtype.kind in NUMBERS:
            return np.frombuffer(data, dtype).reshape(shape, order='F' if is_fortran else 'C')
    except (TypeError, ValueError, KeyError, SyntaxError):
        pass
    raise ServerError(f'{key!r} of its reply is no array of numbers')
