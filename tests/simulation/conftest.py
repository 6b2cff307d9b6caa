# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Stored schedules of faults that expose planted bugs, so that no test has to search for one."""

import re
from pathlib import Path

import msgspec
import pytest

from muster.simulation.faults import Fault

SCHEDULES = Path(__file__).with_name('schedules')


@pytest.fixture
def expose(request, breadth):
    """Returns the result of a run that violates an invariant.

    `make_run(seed, faults)` draws the faults from the seed if they are None. The test's stored
    schedule is replayed first, and seeds are searched only if it no longer fails. The soak tier
    always searches, which shows that generated schedules still find the bug.
    """
    name = f'{request.path.stem}.{request.node.name}'.replace('test_', '')
    path = SCHEDULES / (re.sub(r'\.[a-z_]*\[(\w+).*', r'.\1', name) + '.json')

    def find(make_run, seeds, fault_type=Fault):
        if breadth(path.exists(), soak=False):
            stored = msgspec.json.decode(
                path.read_bytes(), type=tuple[int, tuple[fault_type, ...]], strict=False
            )
            if (result := make_run(*stored).run()).violation:
                return result
            request.node.user_properties.append(('outdated_schedule', path.name))
        for seed in range(seeds):
            if (result := make_run(seed, None).run()).violation:
                if request.config.getoption('store_schedules'):
                    store(path, result)
                return result
        pytest.fail(f'the planted bug was not found in {seeds} runs')

    return find


def store(path, result):
    """Write the seed, and one fault in each line."""
    faults = b',\n'.join(map(msgspec.json.encode, result.faults))
    faults = faults.replace(b'"lasts_s":null', b'"lasts_s":"inf"')  # JSON has no infinity.
    path.write_bytes(b'[%d, [\n%b\n]]\n' % (result.seed, faults))
