# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster site move` takes a site and all that refers to it into the frame of a new map."""

import cmath
import math
import shutil

import msgspec
import numpy as np
import pytest
from click.testing import CliRunner
from PIL import Image
from tests.core.ledger.stage import Stage, spec

from muster.cli.backup.moving import stored_sites
from muster.cli.backup.restoring import Restoration
from muster.cli.commands.site import site
from muster.core.floor.messages import Hold, Strip
from muster.core.ledger.commands import SetSchedule, SetSite
from muster.core.ledger.history import Archive
from muster.core.transfer.messages import describe_bytes
from muster.core.trust.keys import Key, TeamKeys
from muster.core.types import ConfigurationError, Pose2D, Schedule, Stop
from muster.execution.safeguards.pose_check import Shift
from muster.runtime.access.key_file import write_keys
from muster.runtime.backup.file import ARCHIVE, LEDGER, SITES, reading, writing
from muster.runtime.backup.signing import secrets_for
from muster.runtime.files.floor import Floor
from muster.runtime.files.share import share_folder
from muster.runtime.files.team_file import read_team
from muster.runtime.files.world_file import read_world
from muster.sites.new_frame import moved_world

DATE = 1.8e9
SHIFT = Shift(40 - 7j, 0.6)
KEYS = (Key(bytes(32), 0.0),)
WORLD = """\
name: hall
bounds: [0, 0, 12, 6]
places:
  dock: {x: 1, y: 1, kind: dock}
  gate: {x: 11, y: 1, yaw: 90deg}
  yard: {x: 11, y: 5}
lanes: [[dock, gate], [gate, yard]]
doors: [{name: door, posts: [[6, 0.2], [6, 1.8]]}]
areas:
  spill: {kind: keep_out, polygon: [[2, 3], [4, 3], [4, 5]]}
"""
TEAM = """\
team: pair  # Früh- und Spätschicht
world: hall.yaml
keys: pair.keys
skills: {go_to: {}}
robots:
  - {name: r1, start: [1, 1, 0], capabilities: [walk]}
  - name: r2
    start:  # by the yard
      - 11
      - 5
      - 180deg
    capabilities: [walk]
"""


def there(x, y):
    return complex(x, y) * cmath.rect(1.0, SHIFT.turn) + SHIFT.offset


def place(name, x, y):
    return f'--place={name}={there(x, y).real:.3f},{there(x, y).imag:.3f}'


PLACES = place('dock', 1, 1), place('yard', 11, 5)


def is_at(pose, x, y, yaw=0.0):
    turned = abs(math.remainder(pose.yaw - yaw - SHIFT.turn, math.tau))
    return abs(complex(pose.x, pose.y) - there(x, y)) < 0.01 and turned < 0.001


@pytest.fixture
def move(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / 'hall.yaml').write_text(WORLD)
    (tmp_path / 'team.yaml').write_text(TEAM, 'utf-8')
    write_keys(tmp_path / 'pair.keys', TeamKeys('pair', KEYS))

    def run(*arguments):
        command = ['move', '--team', 'team.yaml', *arguments]
        return CliRunner().invoke(site, command, catch_exceptions=False)

    return run


def save(path, keys=KEYS):
    """The team has a second version of its site, in which the yard lies elsewhere."""
    stage, stops = Stage(), (Stop(pose=Pose2D(5.0, 1.0, 1.0)), Stop('gate'))
    work = msgspec.structs.replace(spec(), stops=stops)
    for _ in range(2):
        stage.submit(stops=stops)
    stage.cancel(1)
    stage.do(SetSchedule('s', Schedule(name='hourly', spec=work, every_s=3600), DATE))
    texts = [x.encode() for x in (WORLD, WORLD.replace('x: 11, y: 5', 'x: 11, y: 4'))]
    first, second = (describe_bytes('hall.yaml', x)[0] for x in texts)
    stage.do(SetSite('site', second, DATE, 1, first, {}, ()))
    stage.ledger.floor = {'agv': Hold(7, (Strip('', (100, 100, 300, 100), 20),))}
    stage.ledger.closed_lanes = frozenset({('gate', 'yard')})
    with writing(path) as backup:
        backup.manifest.team, backup.manifest.made_at, backup.manifest.nonce = 'pair', DATE, 'once'
        backup.add(LEDGER, stage.ledger.encode())
        backup.add(ARCHIVE, msgspec.json.encode([Archive((stage[1],))]))
        for file, text in zip((first, second), texts, strict=True):
            backup.add(f'{SITES}/{file.sha256}', text)
        backup.secrets = secrets_for(keys, 'once', backup.manifest.sha256[LEDGER])


@pytest.mark.parametrize('how', [PLACES, ('--origin', '40,-7,0.6')])
def test_the_world_and_the_starts_are_moved_and_the_old_files_stay(move, tmp_path, how):
    assert move(*how).exit_code == 0
    team, world = read_team(tmp_path / 'team_moved.yaml')
    assert is_at(team.start_pose('r1'), 1, 1) and is_at(team.start_pose('r2'), 11, 5, math.pi)
    assert is_at(world.pose_of('gate'), 11, 1, math.pi / 2)
    assert is_at(world.door_pose(world.doors[0]), 6, 1)
    assert abs(complex(*world.areas['spill'].polygon[2]) - there(4, 5)) < 0.01
    text = (tmp_path / 'team_moved.yaml').read_text('utf-8')
    assert '# Früh- und Spätschicht' in text and '# by the yard' in text
    assert (tmp_path / 'team.yaml').read_text('utf-8') == TEAM
    assert (tmp_path / 'hall.yaml').read_text() == WORLD


@pytest.mark.parametrize('turn', [0.6, math.pi / 2])
@pytest.mark.parametrize('path', sorted((share_folder() / 'config' / 'worlds').glob('*.yaml')))
def test_every_point_of_the_floor_keeps_its_room(path, turn):
    old, shift = read_world(path), Shift(40 - 7j, turn)
    new = moved_world(old, shift)
    points = np.random.default_rng(1).uniform(old.bounds[:2], old.bounds[2:], (200, 2))
    moved = (points @ (1, 1j)) * cmath.rect(1.0, turn) + shift.offset
    for level in old.levels or ('',):
        after = Floor(new, level).clearance(np.column_stack((moved.real, moved.imag)))
        assert after == pytest.approx(Floor(old, level).clearance(points), abs=0.011)


def test_a_moved_backup_is_restored_with_all_its_positions_in_the_new_frame(move, tmp_path):
    save(tmp_path / 'team.backup')
    assert move(PLACES[0], place('yard', 11, 4), '--backup', 'team.backup').exit_code == 0
    with reading(tmp_path / 'team_moved.backup') as backup:
        plan = Restoration(backup, tmp_path / 'team_moved.yaml', DATE + 60)
        plan.write(tmp_path / 'data')
        ledger, sites = plan.ledger, stored_sites(backup, plan.ledger)
        works = [
            *backup.history()[0].tasks,
            *ledger.open_tasks(),
            ledger.schedules['hourly'].schedule,
        ]
        strip = backup.ledger().floor['agv'].strips[0]
    assert len(works) == 3 and all(is_at(one.spec.stops[0].pose, 5, 1, 1.0) for one in works)
    assert all(one.spec.stops[1] == Stop('gate') for one in works)
    assert is_at(sites[1].pose_of('yard'), 11, 5) and is_at(sites[2].pose_of('yard'), 11, 4)
    assert (
        strip.line == pytest.approx([there(1, 1), there(3, 1)], abs=0.01) and strip.room_cm == 20
    )
    assert ledger.closed_lanes == {('gate', 'yard')}


def test_a_move_does_not_sign_a_backup_that_the_keys_have_not(move, tmp_path):
    save(tmp_path / 'team.backup', keys=())
    with pytest.raises(ConfigurationError, match='--unverified'):
        move('--origin', '1,2,0', '--backup', 'team.backup')
    assert not list(tmp_path.glob('*_moved*'))
    move('--origin', '1,2,0', '--backup', 'team.backup', '--unverified')
    with reading(tmp_path / 'team_moved.backup') as backup:
        assert backup.distrust(KEYS)


@pytest.mark.parametrize('is_blocked', [False, True])
def test_the_new_map_is_taken_if_the_site_fits_it(move, tmp_path, is_blocked):
    cells = np.full((200, 200), 254, np.uint8)
    if is_blocked:
        at = (there(6, 1) - (33 - 10j)) / 0.1
        cells[196 - int(at.imag) : 204 - int(at.imag), int(at.real) - 4 : int(at.real) + 4] = 0
    Image.fromarray(cells).save(tmp_path / 'new.pgm')
    (tmp_path / 'new.yaml').write_text(
        '{image: new.pgm, resolution: 0.1, origin: [33, -10, 0], negate: 0, free_thresh: 0.196, '
        'occupied_thresh: 0.65}'
    )
    if is_blocked:
        with pytest.raises(ConfigurationError, match='dock to gate'):
            move(*PLACES, '--map', 'new.yaml')
        assert not list(tmp_path.glob('*_moved*'))
    else:
        move(*PLACES, '--map', 'new.yaml')
        assert [one.origin for one in read_team(tmp_path / 'team_moved.yaml')[1].maps] == [
            (33, -10, 0)
        ]


@pytest.mark.parametrize(
    ('places', 'cause'),
    [
        (PLACES[:1], 'two places'),
        ((PLACES[0], place('yard', 12, 5)), 'm off'),
        ((*PLACES, place('gate', 1, 5)), 'm off'),
        ((*PLACES, place('shed', 1, 5)), 'shed'),
    ],
    ids=['one place', 'another scale', 'mirrored', 'unknown place'],
)
def test_positions_that_tell_no_motion_write_nothing(move, tmp_path, places, cause):
    with pytest.raises(ConfigurationError, match=cause):
        move(*places)
    assert not list(tmp_path.glob('*_moved*'))


def test_a_move_overwrites_nothing(move, tmp_path):
    shutil.copy(tmp_path / 'hall.yaml', tmp_path / 'hall_moved.yaml')
    with pytest.raises(ConfigurationError, match='exists'):
        move(*PLACES)
    assert (tmp_path / 'hall_moved.yaml').read_text() == WORLD
