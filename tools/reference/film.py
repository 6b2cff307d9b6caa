# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Makes the README's film: the humanoids of `muster demo` from close by, beside the dashboard.

    python tools/reference/film.py [RUN]

It plays the demo first, unless it is given the folder of a run that it has played before.
"""

from __future__ import annotations

import json
import math
import os
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

import numpy as np
from PIL import Image, ImageDraw, ImageFont
from playwright.sync_api import sync_playwright

from muster.invariants import read_history
from muster.runtime.files.world_file import World
from muster_sim import rotations
from muster_sim.film.cameras import Shot
from muster_sim.film.reel import PERIOD_S, read_reel
from muster_sim.film.stage import INK, PAPER, FilmStage

ROOT = Path(__file__).resolve().parents[2]
MUSTER = Path(sys.executable).with_name('muster')
PAGE_SIZE = {'width': 1000, 'height': 760}
WIDTH, HEIGHT, CAPTION_HEIGHT = 420, 440, 36
"""[pixels] of the humanoids' picture, and of the line below both pictures."""
SPEED = 1.5


class Scene(NamedTuple):
    """One robot, for some seconds of simulated time."""

    robot: str
    from_s: float
    to_s: float
    caption: str


def play(runs: Path) -> Path:
    """Run the demo, and keep pictures of its dashboard in `pages/`, named by simulated time."""
    with sync_playwright() as tools:
        arguments = ['--no-sandbox'] if os.geteuid() == 0 else []
        browser = tools.chromium.launch(executable_path=shutil.which('chromium'), args=arguments)
        page = browser.new_page(viewport=PAGE_SIZE)
        before = set(runs.glob('*/events.jsonl'))
        with subprocess.Popen([MUSTER, 'demo', '--dashboard', '--runs', runs]) as demo:
            while demo.poll() is None:
                page.wait_for_timeout(600)
                for events in set(runs.glob('*/events.jsonl')) - before:
                    text = events.read_text(encoding='utf-8')
                    if page.url != 'about:blank':
                        at = json.loads(text.rsplit('\n', 2)[-2])['at']
                        page.screenshot(path=events.with_name('pages') / f'{at:.1f}.png')
                    elif '"run_ready"' in text:
                        link = subprocess.check_output([MUSTER, 'operators', 'link'], text=True)
                        page.goto(link.strip())
    if demo.returncode:
        sys.exit('The demo has failed, so it is not filmed.')
    return events.parent


def scenes(run: Path, names: list[str], frames: np.ndarray) -> list[Scene]:
    """The first parcel that is carried, the kill, and the end of the task that was taken over."""
    history = read_history(run / 'events.jsonl')
    parcels = frames['parcel_position'][:, :, :2]
    frame, parcel = np.argwhere(np.linalg.norm(parcels - parcels[0], axis=2) > 1.0)[0]
    distances = np.linalg.norm(frames['position'][frame, :, :2] - parcels[frame, parcel], axis=1)
    carrier, lifted = names[distances.argmin()], float(frames['time_s'][frame])
    kill = next(one for one in history if one.data.get('failure') == 'process_kill')
    task = next(one.task_id for one in history if one.kind == 'task_released')
    done = next(one for one in history if one.kind == 'task_done' and one.task_id == task)
    dead, heir = kill.subject, done.subject
    return [
        Scene(
            carrier, lifted - 3.5, lifted + 3, f'{carrier} has won a task, and carries a parcel'
        ),
        Scene(dead, kill.at - 1, kill.at + 4, f'The process of {dead}, the leader, is killed'),
        Scene(heir, done.at - 8, done.at - 3, f'{heir} has taken over the task of {dead}'),
    ]


def shot_of(world: World, frames: np.ndarray, robot: int) -> Shot:
    """From ahead and aside, with no shelf between. A still camera keeps the file small."""
    way = frames['position'][:, robot, :2].astype(float)
    middle, length = (way.min(0) + way.max(0)) / 2, float(np.hypot(*np.ptp(way, axis=0)))
    heading = rotations.yaw(frames['orientation'][:, robot].astype(float))[len(way) // 2]
    low, high = np.reshape(world.bounds, (2, 2))

    def eye_at(turn: float) -> np.ndarray:
        side = np.array((math.cos(heading + turn), math.sin(heading + turn)))
        return middle + (3.4 + 0.5 * length) * side

    def flaws(turn: float) -> tuple[bool, int, float]:
        eye = eye_at(turn)
        sight = np.linspace(way, eye)
        hidden = sum(
            (abs(sight - box.center) < np.array(box.size[:2]) / 2 + 0.3).all(axis=2).sum()
            for box in world.boxes
        )
        return bool((eye < low).any() or (eye > high).any()), hidden, abs(abs(turn) - 0.4)

    eye = eye_at(min(np.linspace(-math.pi, math.pi, 48), key=flaws))
    target = np.array((*middle, 0.65))
    return Shot(np.array((*eye, 2.4)), target, (0.0, 0.0, 1.0), 34.0, WIDTH / HEIGHT)


def pictures(run: Path) -> Iterator[Image.Image]:
    cast, frames = read_reel(run / 'film.bin')
    names, times = [name for name, _ in cast.robots], frames['time_s']
    pages = {float(file.stem): file for file in (run / 'pages').iterdir()}
    page_size = (HEIGHT * PAGE_SIZE['width'] // PAGE_SIZE['height'], HEIGHT)
    stage, font = FilmStage(cast, (WIDTH, HEIGHT)), ImageFont.load_default(20)
    for scene in scenes(run, names, frames):
        moments = np.arange(scene.from_s, scene.to_s, SPEED * PERIOD_S)
        chosen = frames[np.searchsorted(times, moments)]
        shot = shot_of(stage.world, chosen, names.index(scene.robot))
        for at, frame in zip(moments, chosen, strict=True):
            picture = Image.new('RGB', (WIDTH + page_size[0], HEIGHT + CAPTION_HEIGHT), INK)
            picture.paste(stage.draw(frame, shot, ''))
            with Image.open(pages[max((x for x in pages if x <= at), default=min(pages))]) as page:
                picture.paste(page.resize(page_size, Image.Resampling.LANCZOS), (WIDTH, 0))
            middle = (picture.width / 2, HEIGHT + CAPTION_HEIGHT / 2)
            ImageDraw.Draw(picture).text(middle, scene.caption, PAPER, font, 'mm')
            yield picture
    stage.close()


def save(film: list[Image.Image], file: Path) -> None:
    """With one palette from the whole film, in which the colours of alerts appear late."""
    sample = Image.fromarray(np.vstack(film[::10]))
    palette = sample.quantize(255, Image.Quantize.FASTOCTREE)
    first, *rest = (one.quantize(palette=palette, dither=Image.Dither.NONE) for one in film)
    first.save(file, save_all=True, append_images=rest, duration=round(1000 * PERIOD_S), loop=0)


if __name__ == '__main__':
    folder = Path(sys.argv[1]) if sys.argv[1:] else play(ROOT / 'build' / 'pictures' / 'demo')
    save(list(pictures(folder)), ROOT / 'docs' / 'images' / 'demo.gif')
