# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A path means the same from every working folder, and no stop is lost in a folder named `~`."""

import getpass
import os
from pathlib import Path

import click
import pytest

from muster.cli.main import cli
from muster.runtime.brake import Brake
from muster.runtime.files.path_option import UserPath
from muster.runtime.paths import user_path
from muster.runtime.stop_file import StopFile
from muster.runtime.storage.wal_files import SUFFIX
from muster.runtime.stray_data import Strays, take_strays


@pytest.fixture
def home(tmp_path, monkeypatch):
    (work := tmp_path / 'home' / 'ws').mkdir(parents=True)
    monkeypatch.setenv('HOME', str(work.parent))
    monkeypatch.chdir(work)
    return work.parent


def store(folder, text, is_stopped=False):
    (folder / 'log').mkdir(parents=True)
    (folder / 'log' / f'1{SUFFIX}').write_text(text)
    if is_stopped:
        stops = StopFile(folder, 'r1', ['r1', 'r2'])
        stops.keeper.stop('eve/1', (), 0.0)
        stops.write()
    return folder


def contents(folder):
    return {x.relative_to(folder): x.read_bytes() for x in folder.rglob('*') if x.is_file()}


def test_only_a_leading_home_or_variable_is_expanded(home):
    assert {user_path(f'{x}/data') for x in ('~', '$HOME', '${HOME}')} == {home / 'data'}
    assert user_path(f'~{getpass.getuser()}/data').is_absolute()
    for text in ('data', './~/data', '/srv/$HOME', '~no_such_user/data', '$NO_SUCH_NAME/data'):
        assert user_path(text) == Path(text)


def test_a_file_that_an_earlier_release_misplaced_still_opens(home):
    Path('~').mkdir()
    Path('~/key').write_text('old')
    assert user_path('~/key').read_text() == 'old'
    (home / 'key').write_text('new')
    assert user_path('~/key').read_text() == 'new'


def test_every_option_that_names_a_path_resolves_it(home):
    def types(command):
        yield from (one.type for one in command.params if isinstance(one.type, click.Path))
        context = click.Context(command)
        for name in command.list_commands(context) if isinstance(command, click.Group) else ():
            yield from types(command.get_command(context, name))

    assert {type(one) for one in types(cli)} == {UserPath}
    assert UserPath(exists=True, path_type=Path).convert('~/ws', None, None) == home / 'ws'


@pytest.mark.parametrize('stray', ['ws/~/data/lab', '~/data', 'other/$HOME/data/lab'])
@pytest.mark.parametrize('is_stopped', [False, True])
def test_a_robot_without_data_adopts_that_of_a_stray_folder(home, stray, is_stopped):
    stray, own = store(home / stray / 'r1', 'old', is_stopped), home / 'data/lab/r1'
    before = contents(stray)
    (own / 'models').mkdir(parents=True)
    found = take_strays(own.parent, 'lab', 'r1')
    assert before == contents(stray) and before.items() <= contents(own).items()
    assert Brake(own / 'stopped').is_pulled == bool(found.stop) == is_stopped


def test_a_robot_with_data_keeps_it_and_obeys_a_stray_stop_until_its_release(home):
    stray, own = store(home / 'ws/~/data/r1', 'old', True), store(home / 'data/r1', 'own')
    before, kept = contents(stray), contents(own)
    found = take_strays(own.parent, 'lab', 'r1')
    assert str(stray) in found.warning and str(own) in found.warning
    assert before == contents(stray) and kept.items() <= contents(own).items()
    assert Brake(own / 'stopped').is_pulled
    Brake(own / 'stopped').release()
    assert take_strays(own.parent, 'lab', 'r1') == Strays(found.warning)
    assert not Brake(own / 'stopped').is_pulled


def test_of_two_stray_folders_the_newer_is_adopted_and_a_stop_in_the_older_holds(home):
    older = store(home / '~/data/r1', 'older', True)
    for path in older.rglob('*'):
        os.utime(path, (0, 0))
    newer = store(home / 'ws/~/data/r1', 'newer')
    assert str(older) in take_strays(home / 'data', 'lab', 'r1').stop
    assert contents(newer).items() <= contents(home / 'data/r1').items()


def test_a_stop_that_a_rolled_back_robot_could_not_end_returns_with_its_cause(tmp_path):
    store(tmp_path, '', is_stopped=True)
    assert not StopFile(tmp_path, 'r1', ['r1', 'r2'], is_marked=True).cause
    upgraded = StopFile(tmp_path, 'r1', ['r1', 'r2'], is_marked=False)
    assert upgraded.keeper.is_stopped and 'r1, r2' in upgraded.cause
