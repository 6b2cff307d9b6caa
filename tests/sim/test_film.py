# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Films of runs: what stood somewhere is seen there."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import numpy as np
import pytest
from click.testing import CliRunner, Result
from numpy.typing import NDArray
from PIL import Image

from muster.cli.main import cli
from muster.core.types import ConfigurationError
from muster.invariants.record import RUN_READY, Record, encode_line
from muster.runtime.files.world_file import Parcel, Place, World
from muster_sim.film.meshes import simplify
from muster_sim.film.reel import ReelWriter, read_reel
from muster_sim.models import MODELS
from muster_sim.simulation_setup import RobotStart, Setup
from muster_sim.world import World as SimulatedWorld

pytestmark = pytest.mark.physics

FLOOR = World(
    name='studio',
    bounds=(-4, -2.25, 4, 2.25),
    places={'left': Place(x=-3, y=1)},
    parcels=(Parcel(name='crate', place='left'),),
)


def film(path: Path, *robots: RobotStart, seconds: int = 1, joints: int = 29) -> Path:
    """Film some robots that stand on a small floor, with a parcel on it."""
    setup = Setup(FLOOR, robots)
    world = SimulatedWorld(setup)
    with ReelWriter(path, setup, joints) as reel:
        for _ in range(12 * seconds):
            world.step(4)
            reel.add(world.snapshot(with_joints=joints > 0))
    world.close()
    return path


def render(*arguments: object) -> Result:
    return CliRunner().invoke(cli, ['sim', 'render', *map(str, arguments)])


def seen(picture: Path) -> Callable[[float, float], bool]:
    """Whether something is seen at x, y [m], on a picture from above."""
    pixels: NDArray[np.int64] = np.asarray(Image.open(picture).convert('RGB')).astype(int)
    height, width, _ = pixels.shape
    floor = pixels[height // 2, width // 2]

    def at(x: float, y: float) -> bool:
        scale = height / (1.08 * 4.5)
        column, row = round(width / 2 + scale * x), round(height / 2 - scale * y)
        around = pixels[row - 6 : row + 7, column - 6 : column + 7]
        return bool((np.abs(around - floor).max(axis=2) > 40).mean() > 0.2)

    return at


@pytest.mark.parametrize('joints', [29, 0], ids=['with legs', 'without'])
def test_robots_and_parcels_are_seen_where_they_were(tmp_path: Path, joints: int) -> None:
    robots = RobotStart('a', (2.0, -1.0, 0.0)), RobotStart('b', (-1, -1, 0), model='booster_t1')
    reel = film(tmp_path / 'film.bin', *robots, joints=joints)
    picture = tmp_path / 'out' / 'above.png'
    assert render(reel, '--view', 'top', '-o', picture).exit_code == 0
    is_at = seen(picture)
    assert is_at(2.0, -1.0)
    assert is_at(-1.0, -1.0)
    assert is_at(-3.0, 1.0)
    assert not is_at(1.0, 1.0)


def test_a_film_takes_the_seconds_and_speed_that_are_asked_for(tmp_path: Path) -> None:
    """Seconds count from the moment at which the team was ready, as in the report."""
    film(tmp_path / 'film.bin', RobotStart('a', (0.0, 0.0, 0.0)), seconds=3)
    ready = Record(at=1.0, steady=0.0, kind=RUN_READY)
    (tmp_path / 'events.jsonl').write_bytes(encode_line(ready))
    movie = tmp_path / 'chase.gif'
    wishes = ('--view', 'chase', '--robot', 'a', '--to', '1.6', '--speed', '2', '--width', '200')
    result = render(tmp_path, '-o', movie, *wishes)
    assert result.exit_code == 0, result.output
    with Image.open(movie) as shown:
        assert (shown.n_frames, shown.info['duration']) == (11, 80)
    assert 'nothing was filmed from 50 s' in render(tmp_path, '-o', movie, '--from', 50).output


def test_a_film_that_was_cut_short_lacks_its_last_frame_only(tmp_path: Path) -> None:
    path = film(tmp_path / 'film.bin', RobotStart('a', (0.0, 0.0, 0.0)))
    whole = read_reel(path)[1]
    path.write_bytes(path.read_bytes()[:-5])
    assert np.array_equal(read_reel(path)[1]['time_s'], whole['time_s'][:-1])


def test_a_film_that_cannot_be_written_is_told_at_once() -> None:
    with pytest.raises(ConfigurationError, match='/dev/full: cannot be written'):
        ReelWriter(Path('/dev/full'), Setup(FLOOR, (RobotStart('a', (0.0, 0.0, 0.0)),)), 29)


def test_mistakes_are_told_before_anything_is_drawn(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv('PATH', str(tmp_path))
    assert 'has no film.bin: only runs of `muster demo`' in render(tmp_path).output
    assert 'takes ffmpeg, which is not installed' in render(tmp_path, '-o', 'a.mp4').output
    assert 'must end in .png, .gif' in render(tmp_path, '-o', 'a.jpeg').output
    other = tmp_path / 'film.bin'
    other.write_text('{"is": "something else"}\n')
    assert 'is not a film of a simulated run' in render(other).output


def test_what_ffmpeg_complains_of_is_passed_on(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    reel = film(tmp_path / 'film.bin', RobotStart('a', (0.0, 0.0, 0.0)), joints=0)
    program = tmp_path / 'ffmpeg'
    program.write_text('#!/bin/sh\necho "unknown codec" >&2; exit 1\n')
    program.chmod(0o755)
    monkeypatch.setenv('PATH', str(tmp_path))
    assert 'ffmpeg failed: unknown codec' in render(reel, '-o', tmp_path / 'a.mp4').output


@pytest.mark.parametrize('model', sorted(MODELS))
def test_simplified_meshes_keep_their_size(model: str) -> None:
    folder = MODELS[model].description.locate().parent / 'meshes'
    mesh = max(folder.glob('*.STL'), key=lambda path: path.stat().st_size).read_bytes()
    light = simplify(mesh)
    assert len(light) < len(mesh) / 5
    assert np.allclose(extent(light), extent(mesh), atol=0.03)


def extent(stl: bytes) -> NDArray[np.float64]:
    facets = np.frombuffer(
        stl, np.dtype([('n', '<f4', 3), ('v', '<f4', (3, 3)), ('a', '<u2')]), offset=84
    )
    corners = facets['v'].reshape(-1, 3)
    return np.ptp(corners, axis=0)
