# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Runs in local processes: order, crashes and hangs."""

import itertools
import os
import signal
import socket
import subprocess
import sys
import threading

import psutil
import pytest

from muster.simulation.crew import results_of
from muster.simulation.workers.executors import AHEAD, open_workers
from muster.simulation.workers.process import (
    CrashError,
    HangError,
    OutOfMemoryError,
    report_progress,
)

pytestmark = pytest.mark.real_time


def behave(how):
    if how == 'crash':
        os.kill(os.getpid(), signal.SIGKILL)
    if how == 'hang':
        threading.Event().wait()
    return int(how)


def test_a_crash_a_hang_and_an_error_cost_one_run_each():
    with open_workers(2) as workers:
        jobs = ['1', 'crash', '2', 'hang', 'error', '3']
        results = dict(workers.as_completed(behave, jobs, timeout_s=1.0))
    kinds = [type(results.pop(name)) for name in ('crash', 'hang', 'error')]
    assert kinds == [CrashError, HangError, ValueError]
    assert results == {'1': 1, '2': 2, '3': 3}


def report_and_hang(amount):
    report_progress(amount)
    threading.Event().wait()


def progress_seen(workers):
    """The first progress that shows of one run which reports 7."""

    def look():
        if amount := workers.progress():
            raise InterruptedError(amount)

    with pytest.raises(InterruptedError) as seen:
        list(workers.as_completed(report_and_hang, [7], 60, look))
    return seen.value.args[0]


def test_the_progress_of_a_run_shows_before_it_ends():
    with open_workers(1) as workers:
        assert progress_seen(workers) == 7


def take(megabytes):
    """Small amounts return at once, and large ones are held."""
    held = b'x' * (megabytes * 10**6)
    if megabytes > 100:
        threading.Event().wait()
    return len(held) // 10**6


@pytest.mark.slow
def test_a_dask_workers_memory_limit_ends_a_run_and_spares_the_worker(tmp_path):
    from distributed import Client

    with socket.create_server(('127.0.0.1', 0)) as probe:
        port = probe.getsockname()[1]
    address, dask = f'tcp://127.0.0.1:{port}', (sys.executable, '-m', 'dask')
    loopback = ('--host', '127.0.0.1', '--no-dashboard', '--dashboard-address', '127.0.0.1:0')
    worker = ('worker', address, '--nthreads', '1', '--memory-limit', '600MB')
    path = os.pathsep.join(sys.path)  # for this module
    environment = os.environ | {'DASK_TEMPORARY_DIRECTORY': str(tmp_path), 'PYTHONPATH': path}
    processes = [
        subprocess.Popen([*dask, *one, *loopback], env=environment, start_new_session=True)
        for one in (('scheduler', '--port', str(port)), worker)
    ]
    try:
        with Client(address, timeout=60) as client:
            client.wait_for_workers(1, timeout=60)
            before = client.run(os.getpid)
            with open_workers(0, address) as workers:
                results = dict(workers.as_completed(take, [700, 10], timeout_s=60))
                assert (type(results[700]), results[10]) == (OutOfMemoryError, 10)
                assert client.run(os.getpid) == before
                assert progress_seen(workers) == 7
    finally:
        for process in processes:
            os.killpg(process.pid, signal.SIGKILL)
            process.wait()


def test_endless_jobs_are_drawn_as_needed_and_leave_no_process():
    before, jobs = set(psutil.Process().children()), itertools.count()
    results = results_of(str, jobs, 2)
    assert list(itertools.islice(results, 50)) == [str(number) for number in range(50)]
    results.close()
    assert next(jobs) <= 51 + 2 * AHEAD
    assert set(psutil.Process().children()) <= before


def test_an_error_of_a_run_reaches_the_caller():
    with pytest.raises(ValueError, match='seven'):
        list(results_of(int, ['1', 'seven'], 2))


def test_a_function_of_the_main_script_can_be_run(tmp_path):
    script = tmp_path / 'script.py'
    script.write_text(
        'from muster.simulation.crew import results_of\n'
        'def double(x): return 2 * x\n'
        "if __name__ == '__main__': print(*results_of(double, range(5), 2))\n"
    )
    assert subprocess.check_output([sys.executable, script], text=True) == '0 2 4 6 8\n'
