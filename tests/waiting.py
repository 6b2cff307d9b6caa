# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How tests wait in real time: for a condition, with a deadline."""

import contextlib
import time


def _pause():
    time.sleep(0.02)


def wait_until(condition, what='the condition', within_s=60.0, *, step=_pause, ignoring=()):
    """Return the first true value of `condition()`, or fail the test at the deadline.

    Parameters
    ----------
    what : names what is awaited. A function is called at the deadline, to describe the state.
    step : runs between two checks, for example to spin an executor. It must return soon.
    ignoring : exception types that count as a false value.
    """
    __tracebackhide__ = True
    deadline = time.monotonic() + within_s
    while True:
        with contextlib.suppress(*ignoring):
            if value := condition():
                return value
        if time.monotonic() >= deadline:
            raise AssertionError(
                f'not within {within_s:g} s: {what() if callable(what) else what}'
            )
        step()
