# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Files by hash on a robot's disk: their way to another robot, damage, and their expiry."""

import os
import random

from muster.core.transfer.pacing import TokenBucket
from muster.models.rollout.file_shelf import FileShelf
from muster.models.rollout.folder import ModelFolder


def shelf(folder, robot):
    return FileShelf(ModelFolder(folder, robot, 'results'), (TokenBucket(1e7), TokenBucket(1e7)))


def fetch(taker, giver, files, since=0.0):
    for tick in range(1000):
        now = since + tick / 50
        taker.want(files, now)
        for _, question in taker.tick(now):
            for _, answer in giver.heard('taker', question, now):
                for _, more in taker.heard('giver', answer, now):
                    for _, data in giver.heard('taker', more, now):
                        taker.heard('giver', data, now)


def test_a_file_travels_past_one_that_nobody_has_and_again_when_it_is_damaged(tmp_path):
    giver, taker, data = (
        shelf(tmp_path, 'a'),
        shelf(tmp_path, 'b'),
        random.Random(0).randbytes(600_000),
    )
    lost, file = shelf(tmp_path, 'c').add('lost', b'x'), giver.add('scan.bin', data)
    fetch(taker, giver, [lost, file])
    assert (taker.has(lost), taker.path(file).read_bytes()) == (False, data)
    taker.path(file).write_bytes(data[:-1] + b'?')
    assert not taker.has(file)
    fetch(taker, giver, [file], since=20.0)
    assert taker.has(file)


def test_old_and_surplus_files_expire_unless_they_are_in_use(tmp_path):
    own = shelf(tmp_path, 'a')
    used, old, older, new = (own.add(name, name.encode() * 1000) for name in 'uabc')
    for age_s, file in ((9000, used), (5000, older), (100, old)):
        at = own.path(file).stat().st_mtime - age_s
        os.utime(own.path(file), (at, at))
    own.expire([used], 3600.0, 10**6)
    assert [own.has(one) for one in (used, older, old, new)] == [True, False, True, True]
    own.expire([used], 3600.0, 2500)
    assert [own.has(one) for one in (used, old, new)] == [True, False, True]
