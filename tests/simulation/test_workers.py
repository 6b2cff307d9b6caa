# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Runs in local processes: order, crashes and hangs."""

import itertools
import os
import signal
import subprocess
import sys
import threading

import psutil
import pytest

from muster.simulation.crew import results_of
from muster.simulation.workers.executors import AHEAD, open_workers
from muster.simulation.workers.process import CrashError, HangError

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
