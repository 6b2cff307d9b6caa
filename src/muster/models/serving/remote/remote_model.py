# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A policy server in the place of a model, with a time limit for each call.

The rungs on the robot define the tensors. A first axis of size 1 is left out of requests, and
added to replies.
"""

from __future__ import annotations

import asyncio
import os
import threading
import time
from collections.abc import Iterator
from concurrent.futures import Future, wait
from importlib.util import find_spec

import numpy as np

from muster.core.types import ConfigurationError
from muster.models.selection.governor import LATE
from muster.models.selection.signature import Signature, TensorSpec
from muster.models.selection.verdict import Values
from muster.models.serving.ladder_file import GR00T, ServerEntry
from muster.models.serving.messages import Reply
from muster.models.serving.model_process import Call
from muster.models.serving.remote.protocol import Client, ServerError

LONGEST_TROUBLE = 300


class RemoteModel:
    """To its callers, a `Seat`. The network is used on a thread of its own.

    Parameters
    ----------
    signature : of the ladder. The server's tensors lack a first axis of size 1.
    limit_s : after which a call has failed.
    """

    def __init__(
        self, url: str, server: ServerEntry, signature: Signature, limit_s: float
    ) -> None:
        for field, specs in (('inputs', signature.inputs), ('outputs', signature.outputs)):
            names = [one.name for one in specs]
            if unknown := set(getattr(server, field)) - set(names):
                raise ConfigurationError(
                    f'server.{field} names {min(unknown)!r}, but the {field} of the rungs on the '
                    f'robot are {", ".join(names)}'
                )
        bytewise = {one.name for one in signature.inputs if one.dtype == 'uint8'}
        if unknown := set(server.texts) - bytewise:
            raise ConfigurationError(
                f'server.texts names {min(unknown)!r}, but the rungs on the robot have no uint8 '
                'input of that name'
            )
        _check_parts(server, signature)
        if server.api_key_variable and not os.environ.get(server.api_key_variable):
            raise ConfigurationError(
                f'the variable {server.api_key_variable} is not set: give it the key of {url}'
            )
        self.call: Call | None = None
        self.is_in_charge = False
        self.state = None
        self._server, self._signature, self._limit_s = server, signature, limit_s
        self._client = _client_of(url, server, signature)
        self._pending: Future[Reply] = Future()
        self._loop = asyncio.new_event_loop()
        self._turn = asyncio.Lock()
        self._thread = threading.Thread(target=self._loop.run_forever, name=url, daemon=True)
        self._thread.start()

    def close(self) -> None:
        self._pending.cancel()
        asyncio.run_coroutine_threadsafe(self._close(), self._loop).result()
        self._loop.call_soon_threadsafe(self._loop.stop)
        self._thread.join()
        self._loop.close()

    def is_ready(self) -> bool:
        if self.call is not None:
            self.reply(time.monotonic())
        return self.call is None

    def ask(self, question: tuple[Values, ...], patience_s: float = 0.0) -> None:
        """Only while it `is_ready`. An empty question stands for zeros."""
        self.call, specs = Call(question, time.monotonic()), self._signature.inputs
        arrays = question or [np.zeros([n or 1 for n in one.shape], one.dtype) for one in specs]
        observation: dict[str, object] = dict(self._server.constants)
        for spec, array in zip(specs, arrays, strict=True):
            key = self._server.inputs.get(spec.name, spec.name)
            if spec.name in self._server.texts:
                observation[key] = array.tobytes().rstrip(b'\0').decode(errors='replace')
                continue
            single = np.array(array[0] if array.ndim > 1 and len(array) == 1 else array)
            if parts := self._server.parts.get(spec.name):
                ends = np.cumsum(list(parts.values()))[:-1]
                observation |= zip(parts, np.split(single, ends, axis=-1), strict=True)
            else:
                observation[key] = single
        call = self._infer(observation)
        self._pending = asyncio.run_coroutine_threadsafe(call, self._loop)

    def reply(self, until: float) -> Reply | None:
        """The reply to the open call; None if it may still come after `until`."""
        assert self.call is not None
        ends_at = self.call.sent_at + self._limit_s
        is_done = wait([self._pending], max(0.0, min(until, ends_at) - time.monotonic())).done
        if not is_done and time.monotonic() < ends_at:
            return None
        self.call = None
        if is_done and (reply := self._pending.result()).ended_at <= ends_at:
            return reply
        self._pending.cancel()
        return Reply(ends_at, trouble=LATE)

    async def _infer(self, observation: dict[str, object]) -> Reply:
        server, specs = self._server, self._signature.outputs
        keys = [key for one in specs for key in server.keys_of(one.name, server.outputs)]
        try:
            async with self._turn:
                arrays = iter(await self._client.act(observation, keys))
            values = tuple(
                _fitted(_whole(arrays, server.parts.get(one.name, {})), one) for one in specs
            )
        except ServerError as error:
            return Reply(time.monotonic(), trouble=f'the server: {error}'[:LONGEST_TROUBLE])
        return Reply(time.monotonic(), values)

    async def _close(self) -> None:
        async with self._turn:
            await self._client.close()


def _client_of(url: str, server: ServerEntry, signature: Signature) -> Client:
    api_key = os.environ.get(server.api_key_variable, '')
    if not url.startswith(GR00T):
        from muster.models.serving.remote.openpi import PolicyClient

        return PolicyClient(url, api_key)
    if not find_spec('zmq'):
        raise ConfigurationError(
            f'{url} needs pyzmq; install the extra [gr00t], or run `pip install pyzmq`'
        )
    from muster.models.serving.remote.gr00t import Gr00tClient

    is_text = dict.fromkeys(server.constants, True)
    for one in signature.inputs:
        is_text |= dict.fromkeys(server.keys_of(one.name, server.inputs), one.name in server.texts)
    for key in is_text:
        kinds = ('language.',) if is_text[key] else ('video.', 'state.')
        if not key.startswith(kinds):
            raise ConfigurationError(
                f"GR00T has no input {key!r}; under server, give it the model's key, which begins "
                f'with {" or ".join(kinds)}'
            )
    return Gr00tClient(url, api_key)


def _check_parts(server: ServerEntry, signature: Signature) -> None:
    shapes = {one.name: one.shape for one in (*signature.inputs, *signature.outputs)}
    for name, parts in server.parts.items():
        if not shapes.get(name):
            raise ConfigurationError(
                f'server.parts names {name!r}, but the tensors of the rungs on the robot are '
                f'{", ".join(shapes)}'
            )
        if (total := sum(parts.values())) != shapes[name][-1]:
            raise ConfigurationError(
                f'server.parts of {name} have {total} values, but its last axis has '
                f'{shapes[name][-1] or "no fixed size"} on the robot; correct the sizes'
            )


def _whole(arrays: Iterator[Values], parts: dict[str, int]) -> Values:
    """The next array, or the next ones side by side if the server gives an output in parts."""
    if not parts:
        return next(arrays)
    pieces = [next(arrays) for _ in parts]
    for (key, size), piece in zip(parts.items(), pieces, strict=True):
        if piece.shape != (wanted := (*pieces[0].shape[:-1], size)):
            raise ServerError(f'{key} has the shape {piece.shape}, but parts needs {wanted}')
    return np.concatenate(pieces, axis=-1)


def _fitted(array: Values, spec: TensorSpec) -> Values:
    """An output in the type and the shape that the ladder's callers expect."""
    whole = array[None] if array.ndim == len(spec.shape) - 1 else array
    sizes = zip(spec.shape, whole.shape, strict=False)
    if whole.ndim != len(spec.shape) or any(wanted not in (0, size) for wanted, size in sizes):
        raise ServerError(
            f'{spec.name} has the shape {array.shape}, but on the robot it has {spec.shape}'
        )
    with np.errstate(over='ignore', invalid='ignore'):
        return whole.astype(spec.dtype)
