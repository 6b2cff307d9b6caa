# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""From the commands that simulated bodies get, through the film, to the verdict of a demo."""

import subprocess
import sys
from pathlib import Path

import msgspec
import numpy as np
import pytest
from invariants.story import Story

from muster.core.types import ConfigurationError
from muster.dashboard.recorder import Recorder
from muster.invariants import read_history
from muster.invariants.single_execution import check_single_execution
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import BodyBounds, read_team
from muster.runtime.files.world_file import Person
from muster.scenarios.play.ground_truth import note_encounters, note_ground_truth
from muster_sim.film.reel import EVERY_TICKS, ReelWriter, Scene, command_ages, true_positions
from muster_sim.simulation_setup import RobotStart, Setup
from muster_sim.world import World

from .stage import open_floor

pytestmark = pytest.mark.physics


@pytest.mark.parametrize('is_frozen', [True, False])
def test_the_same_reports_pass_or_fail_by_what_the_bodies_got(tmp_path: Path, is_frozen) -> None:
    starts = tuple(RobotStart(f'g1_{n}', (0.0, 2.0 * n, 0.0), tier='kinematic') for n in (1, 2))
    world = World(Setup(open_floor(20.0), starts))
    with ReelWriter(tmp_path / 'film.bin', world.setup, 0) as reel:
        while (now := world.time_s) < 7:
            if not (is_frozen and 2 < now < 5):
                world.command(0, 0.5 * (1 < now < 5), 0.0, 0.0)
            world.command(1, 0.5 * (now > 4), 0.0, 0.0)
            world.step(EVERY_TICKS)
            reel.add(world.snapshot(with_joints=False))
    team, _ = read_team(find_config('trio', 'teams'))
    team = team.model_copy(update={'body': BodyBounds(radius_m=0.4)})
    with Recorder(tmp_path / 'events.jsonl', lambda: world.time_s) as recorder:
        note_ground_truth(recorder, team, tmp_path / 'film.bin')
    truth = read_history(tmp_path / 'events.jsonl')
    story = Story().began(1, 't', 'g1_1').began(4, 't', 'g1_2', attempt=2)
    story.event(5.1, 'execution_ended', 'g1_1', task_id='t', attempt=1, data={'last_command_s': 2})
    assert check_single_execution(story.history + truth).holds == is_frozen
    assert truth[0].data['nearest'][0]['touch_m'] == 0.8


@pytest.mark.parametrize(('stops_s', 'holds'), [(2.0, True), (6.0, False)])
def test_the_film_shows_whether_a_robot_walked_into_a_person(tmp_path, stops_s, holds) -> None:
    team, site = read_team(team_file := find_config('crowd', 'teams'))
    standing = Person(places=('north_cross', 'north_cross'), rests_s=100.0)
    site = site.model_copy(update={'people': (standing,)})
    starts = tuple(RobotStart(one.name, one.start, tier='kinematic') for one in team.robots)
    world = World(Setup(site, starts))
    with ReelWriter(tmp_path / 'film.bin', world.setup, 0) as reel:
        while (now := world.time_s) < 6:
            world.command(0, 0.4 * (now < stops_s), 0.0, 0.0)
            world.step(EVERY_TICKS)
            reel.add(world.snapshot(with_joints=False))
    with Recorder(tmp_path / 'events.jsonl', lambda: world.time_s) as recorder:
        note_encounters(recorder, team, team_file, site, tmp_path / 'film.bin')
    (verdict,) = read_history(tmp_path / 'events.jsonl')
    texts = [one['text'] for one in verdict.data['offences']]
    assert ['g1_1 walks into person_0' in one for one in texts] == [True] * (not holds)


def test_a_film_without_commands_is_still_read(tmp_path: Path) -> None:
    head = {
        'world': open_floor(20.0).model_dump(mode='json'),
        'robots': [['a', 'g1']],
        'joints': 0,
    }
    frames = np.ones(3, msgspec.convert(head, Scene).layout)
    (film := tmp_path / 'film.bin').write_bytes(
        msgspec.json.encode(head) + b'\n' + frames.tobytes()
    )
    assert true_positions(film)[2].tolist() == [[[1, 1]]] * 3
    with pytest.raises(ConfigurationError, match='no commands'):
        command_ages(film)


def test_loading_the_readers_of_a_film_prints_nothing():
    """PyBullet prints its build time when it is imported, which would show in the demo."""
    command = [sys.executable, '-c', 'import muster_sim.film.reel']
    result = subprocess.run(command, capture_output=True, check=True)
    assert result.stdout + result.stderr == b''
