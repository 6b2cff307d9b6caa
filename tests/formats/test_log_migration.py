# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A log in format 2 is opened for the first time, and the machine stops at every system call."""

from contextlib import suppress

import pytest
from runtime.fragile_disk import FragileDisk, PowerCut
from runtime.test_wal_crashes import ENDS, FOLDER, OWNER, opened

from muster.core import formats
from muster.runtime.storage.wal_files import make_folder, write_segment
from muster.runtime.storage.wal_format import SegmentHeader, encode_frame
from muster.runtime.storage.wal_survey import survey

RECORDS = (b'vote', b'entry 1', b'entry 2')


def old_disk():
    disk = FragileDisk()
    make_folder(disk, FOLDER)
    header = SegmentHeader(1, 1, OWNER, version=2)
    descriptor, _ = write_segment(
        disk, FOLDER, header, encode_frame(header.checksum, 1, 0, RECORDS), 0
    )
    disk.close(descriptor)
    return disk


@pytest.mark.parametrize('end', ENDS)
def test_nothing_is_lost_wherever_the_migration_stops(end):
    disk = old_disk()
    before = disk.calls
    opened(disk)
    calls = disk.calls - before
    assert calls > 3
    for call in range(1, calls + 1):
        disk = old_disk()
        disk.cut_power_at(call)
        with suppress(PowerCut):
            opened(disk)
        assert disk.bites['power cuts'] == 1
        ENDS[end](disk)
        with opened(disk) as log:
            assert log.read() == RECORDS
            log.append([b'new'])
        found = survey(disk, FOLDER)
        assert found.records == [*RECORDS, b'new']
        assert [one.header.version for one in found.segments] == [2, formats.LOG.version]
