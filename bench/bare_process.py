# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The least that a model in another process can cost: a copy into shared memory, one byte each way
and a copy back. Nothing is checked, timed or supervised. The model must have fixed shapes."""

from __future__ import annotations

import os
import socket
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from pathlib import Path

from muster.models.selection.verdict import Values
from muster.models.serving.network import open_network
from muster.models.serving.onnx_network import OnnxNetwork
from muster.models.serving.profiling import made_up
from muster.models.serving.shared_arrays import SharedArrays
from muster.runtime.processes.child_process import SINGLE_THREADED


@contextmanager
def bare_process(model: Path) -> Iterator[Callable[..., list[Values]]]:
    """A function from the model's inputs to its outputs."""
    ours, theirs = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
    with closing(SharedArrays()) as memory:
        _, inputs, outputs = _open(model, memory)
        descriptors = theirs.fileno(), memory.descriptor
        command = [sys.executable, __file__, model, *map(str, descriptors)]
        with theirs:
            child = subprocess.Popen(
                command, pass_fds=descriptors, env=os.environ | SINGLE_THREADED
            )

        def call(*values: Values) -> list[Values]:
            for number, one in enumerate(values):
                inputs[number][...] = one
            ours.send(b'.')
            if not ours.recv(1):
                raise EOFError(f'the process of {model.name} has ended')
            return [one.copy() for one in outputs]

        with child, ours:
            ours.recv(1)
            yield call


def _open(
    model: Path, memory: SharedArrays
) -> tuple[OnnxNetwork, tuple[Values, ...], tuple[Values, ...]]:
    """The model, and the places of its inputs and outputs in the memory."""
    network, _ = open_network(model)
    inputs = made_up(network.signature.inputs, 1, 1, has_weights=True)
    memory.write((*inputs, *network(inputs)))
    return network, memory.arrays[: len(inputs)], memory.arrays[len(inputs) :]


def _serve(model: Path, packets: socket.socket, memory: SharedArrays) -> None:
    network, inputs, outputs = _open(model, memory)
    run = network.bind(inputs, outputs)
    while packets.send(b'.') and packets.recv(1):
        run()


if __name__ == '__main__':
    with socket.socket(fileno=int(sys.argv[2])) as end:
        _serve(Path(sys.argv[1]), end, SharedArrays(int(sys.argv[3])))
