# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Makes one call in a child process.

A parser holds Python's global lock for as long as it reads, which is over a second for the largest
files. On a thread, it would keep the process from sending an emergency stop for that long.
"""

from __future__ import annotations

import contextlib
import os
from collections.abc import Callable
from multiprocessing.connection import Connection
from typing import TypeVar, cast

from muster.runtime.processes.child_process import ChildProcess, run_child

NICENESS = 10
"""The child gives way to a robot or a server on the same computer."""
Result = TypeVar('Result')


def call_in_child(work: Callable[[], Result]) -> Result:
    """Return the result of some work, or raise its error. Both must be picklable, like the work.

    If the child gives no answer, this process does the work: a program that has put muster on its
    own import path cannot start one.
    """
    child, answer = ChildProcess(__name__), None
    try:
        with contextlib.suppress(EOFError, ConnectionError):
            child.connection.send(work)
            answer = child.connection.recv()
    finally:
        child.kill()
    if answer is None:
        return work()
    result, error = answer
    if error is not None:
        raise error
    return cast(Result, result)


def serve(connection: Connection) -> None:
    """Answer one call of the parent."""
    os.nice(NICENESS)
    work = connection.recv()
    try:
        answer = work(), None
    except Exception as error:
        connection.send((None, error))
    else:
        connection.send(answer)


if __name__ == '__main__':
    run_child(serve)
