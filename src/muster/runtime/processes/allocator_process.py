# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Runs an allocator in a process of its own.

A thread would not do: it cannot be stopped, a solver in C may hold the interpreter's lock, and its
crash would end the robot's process.

The allocator runs in a process of its own at a low priority, so it cannot hold up a heartbeat. It
has failed in these cases:

- It raises an exception, crashes, or exceeds `allocator_timeout_s`.
- It names an unknown task or robot.
- It picks a pair whose cost is infinite, both in `costs` and after its earlier picks.
- It leaves a robot idle beside a task that has waited for twice `aging_s`.

The process starts with a leader's first auction, whose tasks wait until it has loaded, for a
minute at most.
"""

from __future__ import annotations

import os
import sys
import weakref
from functools import cache
from multiprocessing.connection import Connection
from typing import Any

from muster.core import kernel
from muster.core.allocation.plugins.job import InvalidAssignmentError
from muster.core.allocation.search.warm import warm
from muster.core.coordinator.base.effects import Allocate
from muster.core.coordinator.base.events import SearchEnded
from muster.core.own_line import own_line
from muster.core.types import ConfigurationError, MusterError
from muster.runtime.allocators import METHODS, find_allocator
from muster.runtime.kernel_cache import copy_prepared_kernels
from muster.runtime.processes.child_process import ChildProcess, run_child

START_S = 60.0
"""[s] that an allocator may take to be imported and made."""
NICENESS = 5
MOST_CHARACTERS = 300


class _NoAnswerError(MusterError):
    """The process is of no further use."""


class AllocatorProcess:
    """Starts the process when it is first needed, and anew after a failure.

    Parameters
    ----------
    isolates_shipped : if not, muster's own methods run in this process, without a time limit.
    """

    def __init__(self, isolates_shipped: bool = True) -> None:
        self._isolates_shipped = isolates_shipped
        self._find = cache(find_allocator)
        self._child: ChildProcess | None = None

    def run(self, effect: Allocate) -> SearchEnded:
        """Wait for the allocator's plan, or for the reason why there is none."""
        try:
            entry = self._find(effect.allocator)
            if entry.module == METHODS and not self._isolates_shipped:
                return SearchEnded(effect.number, effect.job.run(entry.load()()))
            if self._child is None:
                self._child = ChildProcess(__name__)
                self._kill = weakref.finalize(self, self._child.kill)
                _ask(self._child, (sys.path, entry.name, kernel.is_compiled()), START_S)
            return SearchEnded(effect.number, _ask(self._child, effect.job, effect.timeout_s))
        except (_NoAnswerError, ConfigurationError, OSError) as error:
            self.close()
            return SearchEnded(effect.number, None, failure=str(error)[:MOST_CHARACTERS])

    def close(self) -> None:
        """End the process, if there is one."""
        if self._child is not None:
            self._child = None
            self._kill()


def _ask(child: ChildProcess, question: object, timeout_s: float) -> Any:
    try:
        child.connection.send(question)
        if not child.connection.poll(timeout_s):
            raise _NoAnswerError(f'it gave no answer within {timeout_s:g} s')
        failure, answer = child.connection.recv()
    except (EOFError, ConnectionError):
        child.close()
        raise _NoAnswerError(f'its process ended with status {child.process.poll()}') from None
    if failure:
        raise _NoAnswerError(failure)
    return answer


def serve(connection: Connection) -> None:
    """Make the allocator, and answer jobs until one fails."""
    os.dup2(2, 1)  # What a plug-in prints must not spoil the JSON of a command.
    sys.path[:], name, is_compiled = connection.recv()
    try:
        allocator = find_allocator(name).load()()
        if is_compiled:
            copy_prepared_kernels()
            warm()
        os.nice(NICENESS)
        connection.send(('', None))
        while True:
            plan = connection.recv().run(allocator)
            sys.stdout.flush()
            connection.send(('', plan))
    except InvalidAssignmentError as error:
        connection.send((str(error), None))
    except Exception as error:  # whatever users' code may raise
        connection.send((f'{type(error).__name__} in {own_line(error)}: {error}', None))


if __name__ == '__main__':
    run_child(serve)
