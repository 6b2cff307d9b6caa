# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The other end of the physics process: starts it, talks to it, sees to it that it ends."""

from __future__ import annotations

import itertools
import subprocess
import threading
from concurrent.futures import Future

from muster.core.types import ConfigurationError, MusterError
from muster.runtime.processes.child_process import ChildProcess
from muster_sim.process.physics_messages import (
    Answers,
    Ask,
    Frame,
    Order,
    Ready,
    Refused,
    Start,
    Word,
)
from muster_sim.requests import Moment, Request
from muster_sim.simulation_setup import Setup
from muster_sim.verdict import Verdict

START_S = 300.0
"""[s] that building a world may take, on a machine that is busy or draws in software."""
REAP_S = 1.0
"""[s] between the end of a connection and that of its process."""


class PhysicsEndedError(MusterError):
    """The physics process is gone."""


class PhysicsLink:
    """One running physics process.

    `receive` belongs to one thread; everything else may be called from any. Every request gets its
    verdict from `receive`; those still open when the process ends fail with PhysicsEndedError.
    """

    def __init__(self, setup: Setup, rate: float = 1.0, *, may_fork: bool = False) -> None:
        self._child = ChildProcess('muster_sim.process.physics_process', may_fork=may_fork)
        self._connection = self._child.connection
        self._sending = threading.Lock()
        self._numbers = itertools.count(1)
        self._open: dict[int, Future[Verdict]] = {}
        try:
            self._connection.send(Start(setup, rate))
            self.ready = self._await_ready()
        except BaseException:
            self.close()
            raise

    @property
    def process_id(self) -> int:
        return self._child.process.pid

    def send(self, order: Order) -> None:
        """Give an order; PhysicsEndedError when nobody is there to take it."""
        try:
            with self._sending:
                self._connection.send(order)
        except OSError as error:
            raise PhysicsEndedError(self._obituary()) from error

    def ask(self, request: Request | Moment) -> Future[Verdict]:
        """Submit a request; its verdict takes a tick for a grip, some seconds for a fault."""
        number = next(self._numbers)
        verdict: Future[Verdict] = Future()
        self._open[number] = verdict
        self.send(Ask(number, request))
        return verdict

    def receive(self) -> Frame:
        """The next tick; waits for it.

        Raises
        ------
        PhysicsEndedError
            when the process has ended, or `close` was called.
        """
        while True:
            word = self._receive_word()
            assert isinstance(word, Frame | Answers)
            for number, verdict in word.verdicts:
                self._open.pop(number).set_result(verdict)
            if isinstance(word, Frame):
                return word

    def close(self) -> None:
        """End the process, and wait until it is gone."""
        self._child.close()

    def _await_ready(self) -> Ready:
        if not self._connection.poll(START_S):
            raise PhysicsEndedError(f'the physics process built no world within {START_S:.0f} s')
        word = self._receive_word()
        if isinstance(word, Refused):
            raise ConfigurationError(word.reason)
        assert isinstance(word, Ready)
        return word

    def _receive_word(self) -> Word:
        try:
            word: Word = self._connection.recv()
        except (EOFError, OSError) as error:
            ended = PhysicsEndedError(self._obituary())
            while self._open:
                self._open.popitem()[1].set_exception(ended)
            raise ended from error
        return word

    def _obituary(self) -> str:
        try:
            return f'the physics process ended with status {self._child.process.wait(REAP_S)}'
        except subprocess.TimeoutExpired:
            return 'the physics process hangs'
