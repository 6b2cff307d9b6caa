# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Signals that end a process may come at any moment."""

import signal
import threading

import pytest

from muster.runtime.processes.stop_signals import set_on_stop_signals


@pytest.mark.parametrize('number', [signal.SIGINT, signal.SIGTERM])
def test_a_signal_may_interrupt_the_holder_of_the_events_lock(number):
    before = {one: signal.getsignal(one) for one in (signal.SIGINT, signal.SIGTERM)}
    stopping = threading.Event()
    try:
        set_on_stop_signals(stopping)
        with stopping._cond:
            signal.raise_signal(number)
        assert stopping.wait(30)
    finally:
        for one, handler in before.items():
            signal.signal(one, handler)
