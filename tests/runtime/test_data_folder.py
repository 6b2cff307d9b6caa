# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot finds its data in either layout, and its stops in that data."""

import os
import time

import pytest

from muster.core.types import ConfigurationError
from muster.runtime import crash_mark
from muster.runtime.data_folder import resolve_data
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team
from muster.runtime.processes.process_specs import process_specs
from muster.runtime.stop_file import StopFile
from muster.runtime.storage.wal import WriteAheadLog


def begin_log(folder, owner='trio/g1_1'):
    (folder / 'g1_1').mkdir(parents=True)
    with WriteAheadLog(folder / 'g1_1' / 'log', owner):
        pass


@pytest.mark.parametrize('given', ['', 'trio'])
@pytest.mark.parametrize('used', ['', 'trio'])
def test_a_robot_goes_on_where_its_data_is(tmp_path, given, used):
    begin_log(tmp_path / used)
    (tmp_path / given / 'g1_1' / 'models').mkdir(parents=True)
    file = find_config('trio', 'teams')
    specs = process_specs(read_team(file)[0], file, tmp_path / given)
    data = {one.name: one.arguments[one.arguments.index('--data') + 1] for one in specs}
    assert (data['g1_1'], data['g1_2']) == (str(tmp_path / used), str(tmp_path / given))


@pytest.mark.parametrize('given', ['', 'trio'])
def test_data_in_both_layouts_is_refused_and_kept(tmp_path, given):
    begin_log(tmp_path / 'trio')
    (tmp_path / 'g1_1').mkdir()
    (tmp_path / 'g1_1' / 'stopped').touch()
    before = sorted(tmp_path.rglob('*'))
    with pytest.raises(ConfigurationError) as refusal:
        resolve_data(tmp_path / given, 'trio', 'g1_1')
    assert all(str(tmp_path / one / 'g1_1') in str(refusal.value) for one in ('', 'trio'))
    assert sorted(tmp_path.rglob('*')) == before


def test_another_teams_robot_and_a_link_are_no_second_copy(tmp_path):
    begin_log(tmp_path, 'lab/g1_1')
    assert resolve_data(tmp_path / 'trio', 'trio', 'g1_1') == tmp_path / 'trio'
    (tmp_path / 'lab').symlink_to(tmp_path)
    assert resolve_data(tmp_path, 'lab', 'g1_1') == tmp_path


def test_the_stop_of_a_teammate_outlives_the_process(tmp_path):
    stops = StopFile(tmp_path, 'a', 'ab')
    stops.keeper.stop('eve/1', ['b'], 0)
    assert not stops.write()
    keeper = StopFile(tmp_path, 'a', 'ab').keeper
    assert keeper.known.holds('b') and not keeper.is_stopped


def test_the_mark_of_an_older_release_and_a_damaged_file_both_hold_the_robot(tmp_path):
    assert StopFile(tmp_path, 'a', 'ab', is_marked=True).keeper.is_stopped
    (tmp_path / 'stops.json').write_text('{"format_ver')
    stops = StopFile(tmp_path, 'a', 'ab')
    assert stops.keeper.is_stopped and 'stops.json' in stops.warning
    assert not stops.keeper.release('eve/1', ['a'], 1) and not stops.write()
    assert not StopFile(tmp_path, 'a', 'ab').keeper.is_stopped


def test_neither_a_reboot_nor_an_orderly_end_counts_as_a_crash(tmp_path, monkeypatch):
    monkeypatch.setattr(crash_mark, 'BOOT_ID', boot := tmp_path / 'boot')
    boot.write_text('evening')
    mark = crash_mark.CrashMark(tmp_path)
    for end in (mark.clear, lambda: boot.write_text('morning')):
        mark.set()
        assert crash_mark.CrashMark(tmp_path).follows_crash
        end()
        assert not crash_mark.CrashMark(tmp_path).follows_crash


def test_a_process_that_was_killed_long_ago_was_not_replaced_by_a_supervisor(tmp_path):
    crash_mark.CrashMark(tmp_path).set()
    os.utime(tmp_path / 'running', (0, time.time() - 600))
    assert not crash_mark.CrashMark(tmp_path).follows_crash


def test_the_stops_of_a_newer_release_are_refused(tmp_path):
    (tmp_path / 'stops.json').write_text('{"format_version": 2}')
    with pytest.raises(ConfigurationError, match='newer release'):
        StopFile(tmp_path, 'a', 'ab')
