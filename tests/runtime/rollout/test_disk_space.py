# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot's stores keep their bounds and their copies, and leave the log its room."""

import json
import os
import random
import shutil
from collections import deque
from contextlib import closing
from types import SimpleNamespace

import pytest
from msgspec.structs import replace
from tests.waiting import wait_until

from muster.core.coordinator.base.events import SkillEnded
from muster.core.coordinator.status.result_copies import Keepers
from muster.core.ledger.history import Archive
from muster.core.transfer.pacing import TokenBucket
from muster.core.types import Outcome, TaskResult
from muster.execution.results import Result, ResultBox
from muster.extensions.rollout.ros import team_files
from muster.models.rollout import older_copies
from muster.models.rollout.result_shelf import receipt_for
from muster.ros.base.file_needs import FileNeeds
from muster.runtime.storage import reserve
from muster.runtime.storage.archive import FILE_NAME, ArchiveFile
from muster.runtime.storage.archive_writer import ArchiveWriter
from runtime.test_archive import ask, ended

from .test_file_shelf import shelf

DONE = SkillEnded('task_0001', 1, Outcome.SUCCEEDED, '')
BOUND = 1_000_000


def content(seed, size=100_000):
    return random.Random(seed).randbytes(size)


def size_of(folder):
    return sum(one.stat().st_size for one in folder.rglob('*') if one.is_file())


class Keeper:
    """Robot `a`, with a disk that has `room` beside the reserve, and a teammate's shelf."""

    def __init__(self, data):
        self.data, self.room, self.now, self.peak = data, 10**7, 0.0, 0
        self.box, self.alerts, self.teammate = ResultBox(), [], shelf(data, 'b')
        self.needs = FileNeeds(produced=self.box.files)
        self.start()

    def start(self):
        site = 'hall.yaml', b'name: hall'
        self.files = team_files.TeamFiles(
            self.data, 'a', self.needs, site, None, 86400.0, self.alerts.append
        )
        self.files.open((TokenBucket(1e9), TokenBucket(1e9)))
        self.sites, self.results = self.files.shelves

    def usage(self, path):
        free = reserve.LEAST_BYTES + self.room - size_of(self.data / 'a')
        return SimpleNamespace(total=0, free=free if path == self.data / 'a' else 10**9)

    def run(self, steps):
        for _ in range(steps):
            self.now += 0.2
            self.files.follow(self.now)
            questions = deque(self.results.tick(self.now))
            while questions:
                for _, answer in self.teammate.heard('a', questions.popleft()[1], self.now):
                    questions += self.results.heard('b', answer, self.now)
            self.peak = max(self.peak, size_of(self.results.folder.path))

    def fetch(self, file):
        """Say, as a client does, that it has the whole file."""
        for _, message in receipt_for(file):
            assert not self.results.heard('operator', message, self.now)

    def make(self, data):
        self.box.put(DONE.task_id, 1, Result({'bar': 2}, {'scan.bin': data}))
        assert self.box.settle(DONE, may_wait=True) is None
        self.run(1)
        return self.box.settle(DONE, may_wait=True)


@pytest.fixture
def robot(tmp_path, monkeypatch):
    monkeypatch.setattr(team_files, 'MOST_RESULT_BYTES', BOUND)
    monkeypatch.setattr(team_files, 'MARGIN_BYTES', 30_000)
    (tmp_path / 'a').mkdir()
    robot = Keeper(tmp_path)
    monkeypatch.setattr(shutil, 'disk_usage', robot.usage)
    yield robot
    robot.files.close()


def test_an_attempt_succeeds_only_with_its_file_and_an_alert_lasts_until_there_is_room(robot):
    robot.room = 150_000
    first, second = robot.make(content(1)), robot.make(content(2))
    assert first.outcome is Outcome.SUCCEEDED
    assert (second.outcome, second.result) == (Outcome.TASK_FAILED, TaskResult({'bar': 2}))
    assert 'disk is full' in second.detail
    robot.run(60)
    assert robot.results.has(*first.result.files)
    assert robot.peak <= robot.room
    assert [one.is_active for one in robot.alerts] == [True]
    assert robot.sites.has(robot.sites.add('new.yaml', content(3)))
    robot.room = 10**6
    assert robot.make(content(2)).outcome is Outcome.SUCCEEDED
    assert [one.is_active for one in robot.alerts] == [True, False]


def test_an_attempt_fails_if_the_disk_never_answers(robot):
    robot.box.put(DONE.task_id, 1, Result(files={'scan.bin': b'x'}))
    end = robot.box.settle(DONE, may_wait=False)
    assert (end.outcome, end.result.files) == (Outcome.TASK_FAILED, ())


def test_fetched_files_keep_the_bound_although_the_ledger_names_more(robot):
    for seed in range(25):
        if seed % 2:
            (file,) = robot.make(content(seed)).result.files
        else:
            file = robot.teammate.add('scan.bin', content(seed))
        robot.needs.results = file, *robot.needs.results
        robot.run(6)
        robot.fetch(file)
    assert 0.8 * BOUND < robot.peak <= BOUND
    assert all(map(robot.results.has, robot.needs.results[:8]))
    kept = set(robot.results.folder.files.iterdir())
    robot.start()
    robot.run(10)
    assert set(robot.results.folder.files.iterdir()) == kept


def test_a_download_that_loses_its_room_leaves_nothing_and_is_made_later(robot):
    robot.needs.results = (file,) = (robot.teammate.add('scan.bin', content(1, 800_000)),)
    robot.files.follow(robot.now)
    part = robot.results.path(file).with_suffix('.part')
    read = robot.teammate.heard

    def shrink(*message):
        robot.room = 300_000 if part.exists() else robot.room
        return read(*message)

    robot.teammate.heard = shrink
    robot.run(10)
    assert (robot.room, part.exists(), robot.alerts[-1].is_active) == (300_000, False, True)
    assert robot.peak <= robot.room
    robot.teammate.heard, robot.room = read, 10**7
    robot.run(40)
    assert robot.results.has(file)


def test_files_that_nobody_has_fetched_outlast_the_bound_and_a_restart(robot):
    files = [robot.make(content(seed)).result.files[0] for seed in range(15)]
    robot.start()
    robot.run(10)
    assert robot.peak > BOUND and all(map(robot.results.has, files))
    assert not robot.alerts and not robot.needs.room.is_short


def test_only_fetched_results_give_way_and_the_robot_declines_work_until_then(robot):
    robot.room = 350_000
    files = [robot.make(content(seed)).result.files[0] for seed in range(3)]
    robot.needs.results = tuple(reversed(files))
    (robot.data / 'a/log').mkdir()
    (robot.data / 'a/log/00000001.wal').write_bytes(bytes(20_000))
    robot.run(5)
    assert all(map(robot.results.has, files))
    assert robot.needs.room.is_short and robot.alerts[-1].is_active
    robot.teammate.add('scan.bin', content(1))
    robot.fetch(files[1])
    robot.run(60)
    assert not robot.needs.room.is_short and not robot.alerts[-1].is_active
    robot.room = 10**7
    robot.start()
    robot.run(10)
    assert [robot.results.has(one) for one in files] == [True, False, True]


def test_a_new_result_is_unfetched_although_its_content_was_fetched_before(robot):
    (file,) = robot.make(content(1)).result.files
    robot.fetch(file)
    robot.make(content(1))
    robot.room = 0
    robot.run(5)
    assert robot.results.has(file)


def test_an_archive_without_room_still_answers_and_loses_no_record(robot):
    writer = ArchiveWriter(robot.data / 'a' / FILE_NAME, 1000.0, robot.alerts.append)
    try:
        writer.submit(ended(1, 10.0))
        assert len(ask(writer).tasks) == 1
        robot.room = -reserve.LEAST_BYTES // 2
        for number in range(2, 300):
            writer.submit(ended(number, 11.0))
        assert len(ask(writer).tasks) == 1
        robot.room = 0
        assert len(ask(writer).tasks) == 299
    finally:
        writer.stop()
    assert [one.is_active for one in robot.alerts] == [True, False]


def test_a_robot_steps_in_for_a_lost_holder_of_files_that_the_ledger_has_forgotten(robot):
    file, lost = robot.teammate.add('scan.bin', content(1)), shelf(robot.data, 'c').add('x', b'x')
    task = replace(ended(1, 10.0).tasks[0], robot='b', result=TaskResult(files=(lost, file)))
    with closing(ArchiveFile(robot.data / 'a' / FILE_NAME, 100.0)) as archive:
        archive.add([Archive((task,))])
    assert sorted(Keepers(frozenset('bcd'), frozenset('a')).of(file, 'b')) == ['b', 'c', 'd']
    robot.needs.keepers = Keepers(frozenset('bd'), frozenset('a'))
    robot.run(1)
    robot.now += older_copies.SETTLE_S
    wait_until(lambda: robot.run(10) or robot.results.has(file), 'the copy')


def test_folders_without_a_marker_open_whole_and_get_one(robot):
    files = [one.add('old', content(1)) for one in robot.files.shelves]
    for one in robot.files.shelves:
        (one.folder.path / 'format.json').unlink()
    robot.start()
    robot.run(1)
    for one, file in zip(robot.files.shelves, files, strict=True):
        assert one.has(file)
        assert json.loads((one.folder.path / 'format.json').read_text()) == {'format_version': 1}


def test_a_file_from_before_the_clock_was_set_stays_and_a_torn_one_goes(robot):
    file = robot.results.add('scan.bin', content(1))
    os.utime(robot.results.path(file), (60, 60))
    (torn := robot.results.folder.files / f'{"0" * 64}.new').write_bytes(b'half')
    robot.start()
    robot.run(1)
    assert (robot.results.has(file), torn.exists()) == (True, False)
