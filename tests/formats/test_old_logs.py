# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Logs of release 0.5.0 replay to the same changes, answers and state.

That release wrote them for a team of one squad, and for the team and a squad of a team of two.
Five places were renamed while loads were under way, with stations, a schedule, a saved job, a
closed lane and a forecast.
"""

import gzip
from pathlib import Path

import pytest
from msgspec.msgpack import decode, encode

from muster.core.ledger.commands import decode_command
from muster.core.ledger.ledger import Ledger


@pytest.mark.parametrize('number', range(3))
def test_a_log_with_a_rename(number):
    packed = Path(__file__).with_name('renames_0.5.0.msgpack.gz').read_bytes()
    log = decode(gzip.decompress(packed))[number]
    ledger = Ledger(log['is_of_units'])
    ledger.restore(log['first'])
    for command, *outcome in log['entries']:
        result = ledger.apply(decode_command(command))
        assert decode(encode((result.changes, result.response))) == outcome
    assert len(ledger.duty.sites.former_names) == 5
    assert decode(ledger.encode()) == decode(log['last'])
