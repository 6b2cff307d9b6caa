# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How bad a failure may be: share of walking robots that keep their feet, by failure and severity.

Robots walk straight ahead, and are hit at moments drawn from the seed: at the same moment all
would stumble over the same step. Before that they walk unharmed, for comparison.
"""

from __future__ import annotations

import os

# Before numpy is imported: arrays of a few robots are too small to share between threads.
os.environ.update(OMP_NUM_THREADS='1', OPENBLAS_NUM_THREADS='1')

import numpy as np
from harness import Peer, Report, parser, publish

from muster.runtime.faults.failures import FAILURES, Failure, severity_of
from muster.runtime.files.world_file import World as Floor
from muster_sim.bodies.robot_model import TICK_S
from muster_sim.simulation_setup import RobotStart, Setup
from muster_sim.world import World

ROBOTS = 20
SPEED = 0.5
"""[m/s]"""
SETTLE_S, ONSET_S, WATCH_S = 2.0, 1.0, 10.0
"""[s] of walking before, within which all are hit, and after."""
TRIALS: tuple[tuple[str, tuple[float, ...], str], ...] = (
    ('torque_loss', (0.6, 0.7, 0.8), ''),
    ('locked_joint', (0.0,), ''),
    ('payload_shift', (4.0, 8.0, 12.0), ''),
    ('slippery_floor', (0.7, 0.8, 0.9), ''),
    ('brown_out', (5.0, 8.0, 12.0), ''),
    ('thermal_throttle', (60.0, 80.0, 100.0), ''),
    ('sensor_dropout', (0.0,), 'imu'),
    ('sensor_bias', (10.0, 20.0, 30.0), 'imu'),
    ('sensor_noise', (10.0, 20.0, 30.0), 'imu'),
)
"""Failure, severities (0: there is none to choose), sensor."""


def main() -> None:
    chosen = parser(__doc__.splitlines()[0]).parse_args()
    robots = 5 if chosen.quick else ROBOTS
    report = Report(
        benchmark='failures',
        title=f'{robots} Unitree G1 at {SPEED} m/s, {WATCH_S:.0f} s after each was hit',
        columns=('failure', 'severity', 'on their feet', 'way made'),
        peer=Peer('the same robots, unharmed', ''),
    )
    starts = tuple(RobotStart(f'r{i}', (0.0, 3.0 * i, 0.0)) for i in range(robots))
    floor = Floor(name='floor', bounds=(-500, -500, 500, 500), places={})
    world = World(Setup(floor, starts, hoist_after_s=0.0))
    _, usual_m = walk(world, None)
    for name, severities, sensor in TRIALS:
        for severity in severities:
            wanted = Failure('', name, severity, sensor=sensor)
            upright, way_m = walk(world, wanted)
            kind = FAILURES[name].severity
            unit = f'{severity_of(wanted):g} {kind.unit}'.rstrip() if kind is not None else ''
            report.row(
                f'{name} {sensor}'.rstrip(), unit, f'{upright:.0%}', f'{way_m / usual_m:.0%}'
            )
            key = '_'.join(filter(None, (name, sensor, f'{severity:g}' if severity else '')))
            report.figures[f'upright_{key}'] = upright
    report.notes.append('The way is the mean of those on their feet, beside that of the unharmed.')
    publish(report, chosen.json)


def walk(world: World, wanted: Failure | None) -> tuple[float, float]:
    """Let everybody walk, with a failure or without: the share on its feet at the end, and how far
    [m] those came since they were hit."""
    world.reset()
    random = np.random.default_rng(0)
    onsets = SETTLE_S + random.uniform(0.0, ONSET_S, len(world.names))
    ends = onsets + WATCH_S
    began, ended = np.zeros((2, len(world.names)))
    is_up = np.ones(len(world.names), bool)
    for tick in range(round((SETTLE_S + ONSET_S + WATCH_S) / TICK_S) + 1):
        now = tick * TICK_S
        for robot in np.flatnonzero(np.abs(onsets - now) <= TICK_S / 2).tolist():
            began[robot] = world.robots.position[robot, 0]
            if wanted is not None:
                name, sensor = wanted.failure, wanted.sensor
                asked = Failure(world.names[robot], name, wanted.severity, sensor=sensor)
                world.submit(robot, asked)
        for robot in np.flatnonzero(np.abs(ends - now) <= TICK_S / 2).tolist():
            ended[robot] = world.robots.position[robot, 0]
            is_up[robot] = not world.is_down[robot]
        world.command_all(np.tile((SPEED, 0.0, 0.0), (len(world.names), 1)))
        world.step()
    ways = (ended - began)[is_up]
    return float(is_up.mean()), float(ways.mean()) if len(ways) else 0.0


if __name__ == '__main__':
    main()
