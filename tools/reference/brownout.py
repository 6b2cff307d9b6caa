# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Draws what a robot walks by while its computer heats up and cools down again.

    python tools/reference/brownout.py docs/images/brownout.png

The robot walks in the simulator, without ROS: the same run every time.
"""

from __future__ import annotations

import argparse
from itertools import pairwise
from pathlib import Path

import numpy as np
from matplotlib.backends.backend_agg import FigureCanvasAgg
from matplotlib.figure import Figure
from numpy.typing import NDArray

from muster.runtime.faults.failures import Failure
from muster.runtime.files.world_file import World as Floor
from muster_sim.models import UNITREE_G1
from muster_sim.simulation_setup import RobotStart, Setup
from muster_sim.world import World

SECONDS = 70
FAILS_S, LASTS_S = 5, 35
SPEED = 0.5
"""[m/s] at which the robot is to walk."""
SMOOTH_S = 1.0
"""[s] over which its speed is taken: a step is no error."""
COLOURS = ('#4477aa', '#66ccee', '#ccbb44', '#ee6677')


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.partition('\n')[0])
    parser.add_argument('file', type=Path)
    draw(*walk(), parser.parse_args().file)


def walk() -> tuple[NDArray[np.float64], list[str]]:
    """For each tick: the temperature [C], how slow the computer is, the speed that is asked for
    and the robot's own [m/s]; and the network that it walks by."""
    floor = Floor(name='open', bounds=(-90, -90, 90, 90), places={'middle': {'x': 0, 'y': 0}})
    world = World(Setup(floor, (RobotStart('g1_1', (0.0, 0.0, 0.0)),), hoist_after_s=0.0))
    rung, rows, rungs = UNITREE_G1.ladder.rungs[0].name, [], []
    for tick in range(SECONDS * world.ticks_per_second):
        if tick == FAILS_S * world.ticks_per_second:
            world.submit(1, Failure('g1_1', 'fan_failure', duration_s=LASTS_S))
        handicaps = world.snapshot().handicaps
        asked = SPEED * min((one.speed_factor for _, one in handicaps), default=1.0)
        world.command(0, asked, 0.0, 0.0)
        world.step()
        for event in world.events():
            if event.kind == 'walks_by':
                rung = event.detail.partition(':')[0]
        computers, own = world.computers, world.robots.velocity[0, 0]
        rows.append((computers.temperature_c[0], computers.slowness[0], asked, own))
        rungs.append(rung)
    assert not world.is_down.any(), 'the robot fell'
    return np.array(rows), rungs


def draw(rows: NDArray[np.float64], rungs: list[str], file: Path) -> None:
    temperature, slowness, asked, own = rows.T
    ladder = UNITREE_G1.ladder
    times = np.arange(len(rows)) * ladder.period_s
    names = [rung.name for rung in ladder.rungs]
    typical_ms = {rung.name: 1e3 * rung.typical_s for rung in ladder.rungs}
    window = round(SMOOTH_S / ladder.period_s)
    own = np.convolve(np.pad(own, window // 2, mode='edge'), np.ones(window) / window, 'same')
    own = own[window // 2 : window // 2 + len(rows)]
    figure = Figure(figsize=(11, 7), layout='constrained')
    FigureCanvasAgg(figure)
    heat, time, speed, error = figure.subplots(4, sharex=True, height_ratios=(1, 1.3, 1, 1))
    heat.plot(times, temperature, color='#cc3311')
    heat.set_ylabel('computer [C]')
    time.plot(times, slowness * [typical_ms[name] for name in rungs], color='#222222')
    time.axhline(1e3 * ladder.deadline_s, color='#cc3311', linestyle='--')
    time.text(0.3, 1e3 * ladder.deadline_s - 1.6, 'deadline', color='#cc3311')
    time.set_ylabel('an answer [ms]')
    speed.plot(times, asked, color='#999999', label='asked for')
    speed.plot(times, own, color='#222222', label='walked')
    speed.set_ylabel('speed [m/s]')
    speed.legend(frameon=False, loc='lower left')
    error.plot(times, np.abs(own - asked), color='#222222')
    error.set_ylabel('error [m/s]')
    error.set_xlabel('seconds')
    starts = [0, *(1 + np.flatnonzero(np.array(rungs[1:]) != np.array(rungs[:-1]))), len(rungs)]
    for begin, end in pairwise(starts):
        span = begin * ladder.period_s, end * ladder.period_s
        for axes in (heat, time, speed, error):
            axes.axvspan(*span, color=COLOURS[names.index(rungs[begin])], alpha=0.2, linewidth=0)
        heat.text(
            sum(span) / 2, 1.04, rungs[begin], ha='center', transform=heat.get_xaxis_transform()
        )
    for axes in (heat, time, speed, error):
        axes.set_xlim(0, SECONDS)
        axes.spines[['top', 'right']].set_visible(False)
    figure.savefig(file, dpi=110)


if __name__ == '__main__':
    main()
