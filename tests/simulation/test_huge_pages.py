# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Only the heap is moved to huge pages, and only where the system leaves that to programs."""

import itertools

import pytest

from muster.simulation import huge_pages
from muster.simulation.agenda import Agenda

MAPS = b"""\
00100000-00700000 rw-p 00000000 00:00 0      [heap]
10000000-10400000 rw-p 00000000 fe:00 17     /a file with spaces
20000000-20400000 rw-s 00000000 00:00 0
30100000-30300000 rw-p 00000000 00:00 0
40000000-80000000 rw-p 00000000 00:00 0
90000000-90200000 rw-p 00000000 00:00 0
a0000000-a0800000 rw-p 00000000 00:00 0      [stack]
"""


def test_files_shared_memory_and_large_data_are_left_alone():
    assert list(huge_pages.heap_ranges(MAPS)) == [(0x200000, 0x400000), (0x90000000, 0x200000)]


@pytest.mark.parametrize(
    ('setting', 'rounds'),
    [('always [madvise] never', 2), ('always madvise [never]', 0), (None, 0)],
)
def test_a_long_run_asks_rarely_and_obeys_the_system(monkeypatch, tmp_path, setting, rounds):
    asked, file, agenda = [], tmp_path / 'enabled', Agenda()
    if setting:
        file.write_text(setting)
    monkeypatch.setattr(huge_pages, 'SETTING', file)
    monkeypatch.setattr(huge_pages, '_calls', itertools.count(1))
    monkeypatch.setattr(huge_pages, '_collapse', asked.append)
    for _ in range(40 * huge_pages.EVERY):
        agenda.at(1.0, int)
    agenda.run(1.0)
    assert len(asked) == rounds
