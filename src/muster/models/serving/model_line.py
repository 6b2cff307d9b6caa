# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The way to one process that runs a model, for as long as that lives."""

from __future__ import annotations

import pickle
import select
import socket

from muster.models.selection.verdict import Values
from muster.models.serving.messages import (
    ENDED_AT,
    PACKET_BYTES,
    SAME,
    Answered,
    Load,
    Loaded,
    Reply,
)
from muster.models.serving.shared_arrays import Layout, SharedArrays
from muster.runtime.processes.child_process import ChildProcess

WORKER = 'muster.models.serving.worker'


class ModelLine:
    """Starts the process. `hear` raises EOFError or OSError once that has ended."""

    def __init__(self, load: Load) -> None:
        self._questions, self._answers = SharedArrays(), SharedArrays()
        # Packets come whole, so that one system call reads one.
        self._packets, theirs = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        with theirs:
            descriptors = (
                theirs.fileno(),
                self._questions.descriptor,
                self._answers.descriptor,
            )
            self._child = ChildProcess(WORKER, descriptors)
        self._child.connection.send((load, *descriptors))
        self._asked: Layout | None = None
        self._answered: Layout = ()
        self._poll = select.poll()
        self._poll.register(self._packets.fileno(), select.POLLIN)

    @property
    def pid(self) -> int:
        return self._child.process.pid

    def ask(self, question: tuple[Values, ...]) -> None:
        """Only when it owes no answer."""
        before, self._asked = self._asked, self._questions.write(question)
        try:
            self._packets.send(SAME if self._asked is before else pickle.dumps(self._asked))
        except OSError:
            return  # `hear` notices, too

    def hear(self, within_s: float) -> Loaded | Reply | None:
        """What the process says next; None if that takes longer."""
        if not self._poll.poll(1e3 * within_s):
            return None
        packet = self._packets.recv(PACKET_BYTES)
        if not packet:
            raise EOFError
        if packet[0] == SAME[0]:
            values = tuple([one.copy() for one in self._answers.arrays])
            return Reply(ENDED_AT.unpack_from(packet, 1)[0], values)
        message: Loaded | Answered = pickle.loads(packet)
        if isinstance(message, Loaded):
            return message
        ended_at, trouble, fault, self._answered = message
        values = tuple([one.copy() for one in self._answers.read(self._answered)])
        return Reply(ended_at, values, trouble, fault)

    def close(self) -> None:
        """End the process, and wait until it is gone."""
        self._give_back()
        self._child.close()

    def kill(self) -> None:
        """The same at once, whatever it is at."""
        self._give_back()
        self._child.kill()

    def _give_back(self) -> None:
        self._packets.close()
        self._questions.close()
        self._answers.close()
