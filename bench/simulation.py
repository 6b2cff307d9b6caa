# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The simulated world: how fast it is, how much of that is PyBullet, how well robots walk.

Speed is counted in seconds of the processor, not of the clock, for machines that do other things
meanwhile: a real-time factor here is what one core does that has nothing else to do.
"""

from __future__ import annotations

import os
import subprocess
import time
from collections.abc import Callable
from pathlib import Path

# Before numpy is imported: arrays of a few robots are too small to share between threads.
os.environ.update(OMP_NUM_THREADS='1', OPENBLAS_NUM_THREADS='1')

import numpy as np
import pybullet
from harness import Peer, Report, parser, percentile, publish
from parts.simulation.calls import most_share
from parts.simulation.pair import real_time_factor
from parts.simulation.ros import run_on_ros
from parts.simulation.steps import share_over
from simulation_errands import run_errands

from muster.runtime.faults.failures import Failure
from muster.runtime.files.share import find_config
from muster.runtime.files.world_file import World as Floor
from muster.runtime.files.world_file import read_world
from muster_sim.bodies.head_camera import HeadCamera
from muster_sim.bodies.robot_model import TICK_S
from muster_sim.simulation_setup import RobotStart, Setup
from muster_sim.world import World

FLEET_PYTHON = Path('build/bench/fleet/bin/python')
FLEET_PROGRAM = Path(__file__).parent / 'peers' / 'pybullet_fleet_team.py'
FLEET = 'pybullet-fleet 0.8.0'
AIMS: dict[str, tuple[str, float]] = {
    'rtf_8_dynamic': ('at least', 4.0),
    'rtf_32_dynamic': ('at least', 2.0),
    'bullet_share': ('at least', 0.85),
    'ratio_100_kinematic': ('at least', 1.5),
    'ratio_1000_kinematic': ('at least', 1.5),
    'falls_per_100m': ('at most', 0.05),
    'goal_success': ('at least', 0.995),
}
WALK = (0.5, 0.0, 0.0)
RISES_M = (0.05, 0.07, 0.10)
PUSHES_NS = (20.0, 30.0, 40.0, 50.0)
SEEDS = 20


def main() -> None:
    options = parser(__doc__.splitlines()[0])
    options.add_argument('--only', nargs='+', choices=PARTS, default=list(PARTS))
    chosen = options.parse_args()
    report = Report(
        benchmark='simulation',
        title='Simulated humanoids (150 Hz physics, 50 Hz policy; G1 and T1 mixed)',
        columns=('figure', 'measured', 'aim'),
        peer=Peer('pybullet-fleet', FLEET.partition(' ')[2]),
    )
    for part in chosen.only:
        report.figures |= PARTS[part](0.15 if chosen.quick else 1.0)
    for name, value in report.figures.items():
        aim = ' '.join(map(str, AIMS[name])) if name in AIMS else ''
        report.row(name, f'{value:.4g}', aim)
    report.notes.append('Real-time factors are per second of the processor.')
    publish(report, chosen.json)


def dynamic(effort: float) -> dict[str, float]:
    """Eight robots in one process: share of Bullet, and what it would be if our own code took no
    time; and the simulator with its topics."""
    world = World(Setup(_floor(), _team(8)))
    inside_s = 0.0
    step = pybullet.stepSimulation

    def timed(**options: int) -> None:
        nonlocal inside_s
        began = time.thread_time()
        step(**options)
        inside_s += time.thread_time() - began

    def tick() -> None:
        world.command_all(np.tile(WALK, (8, 1)))
        world.step()
        world.snapshot()

    pybullet.stepSimulation = timed
    shares, costs = [], []
    for _ in range(round(40 * effort) + 2):
        inside_s, began = 0.0, time.thread_time()
        for _ in range(25):
            tick()
        costs.append(time.thread_time() - began)
        shares.append(inside_s / costs[-1])
    pybullet.stepSimulation = step
    bound = most_share(tick, round(1000 * effort) + 50)
    world.close()
    return {
        'bullet_share': float(np.median(shares)),
        'bullet_share_bound': bound,
        'rtf_8_world': 25 * TICK_S / float(np.median(costs)),
        'rtf_8_dynamic': run_on_ros(_team(8), 20.0 * effort),
    }


def both_cores(effort: float) -> dict[str, float]:
    """Two worlds of sixteen."""
    factor = real_time_factor(Setup(_floor(), _team(16)), WALK, round(20 * effort) + 2)
    return {'rtf_32_dynamic': factor}


def kinematic(effort: float) -> dict[str, float]:
    """Hundreds, beside pybullet-fleet with steps as long; neither looks for collisions."""
    figures = {}
    for robots in (100, 1000):
        world = World(Setup(_floor(), _team(robots, 'kinematic')))
        wanted = np.tile(WALK, (robots, 1))

        def tick(world: World = world, wanted: np.ndarray = wanted) -> None:
            world.command_all(wanted)
            world.step()
            world.snapshot(with_joints=False)

        ticks = round(400 * effort) + 20
        ours = TICK_S / _cpu_s(tick, ticks)
        world.close()
        figures[f'rtf_{robots}_kinematic'] = ours
        if FLEET_PYTHON.exists():
            command = [FLEET_PYTHON, FLEET_PROGRAM, str(robots), str(TICK_S), str(ticks)]
            told = subprocess.run(command, capture_output=True, text=True, check=True).stdout
            theirs = TICK_S / float(told.split()[-1])
            figures[f'rtf_{robots}_pybullet_fleet'] = theirs
            figures[f'ratio_{robots}_kinematic'] = ours / theirs
    return figures


def errands(effort: float) -> dict[str, float]:
    """Eight mixed robots walk to goals around each other, on an open floor."""
    found = run_errands(goals=round(450 * effort))
    return {
        'metres': found.metres,
        'falls_per_100m_open': 100.0 * found.falls / found.metres,
        'goal_success': found.reached / found.goals,
        'miss_m_p95': percentile(found.misses_m, 95),
    }


def aisles(effort: float) -> dict[str, float]:
    """The same between the shelves of the warehouse."""
    floor = read_world(find_config('warehouse', 'worlds'))
    found = run_errands(goals=round(400 * effort), floor=floor)
    return {
        'metres_in_aisles': found.metres,
        'falls_per_100m': 100.0 * found.falls / found.metres,
        'goal_success_in_aisles': found.reached / found.goals,
    }


def pushes(effort: float) -> dict[str, float]:
    """Robots that stand are pushed from all sides: share that keeps its feet, by impulse."""
    count = max(2, round(SEEDS * effort))
    figures = {}
    for model in ('unitree_g1', 'booster_t1'):
        starts = _team(count, model=model)
        world = World(Setup(_floor(), starts, hoist_after_s=0.0))
        for impulse in PUSHES_NS:
            world.reset(seed=round(impulse))
            world.step(50)
            before = world.robots.position.copy()
            world.step(150)
            drift_m = np.hypot(*(world.robots.position - before)[:, :2].T).max()
            for robot in range(count):
                angle = 2 * np.pi * robot / count
                world.submit(robot, Failure(starts[robot].name, 'push', impulse, angle))
            world.step(150)
            figures[f'upright_{model}_{impulse:.0f}_ns'] = 1.0 - float(world.is_down.mean())
            figures[f'drift_{model}_m_3s'] = float(drift_m)
        world.close()
    return figures


def steps(effort: float) -> dict[str, float]:
    """Four steps up and four down: share that gets over, by the height of a step."""
    return {
        f'over_{model}_{100 * rise_m:.0f}_cm': share_over(
            model, rise_m, max(2, round(SEEDS * effort))
        )
        for model in ('unitree_g1', 'booster_t1')
        for rise_m in RISES_M
    }


def tracking(effort: float) -> dict[str, float]:
    """Robots that are told to walk at random velocities: how far their mean velocity over six
    seconds is from it."""
    count = max(2, round(SEEDS * effort))
    figures = {}
    for model in ('unitree_g1', 'booster_t1'):
        world = World(Setup(_floor(), _team(count, model=model), hoist_after_s=0.0))
        random = np.random.default_rng(0)
        wanted = np.column_stack(
            (random.uniform(0.2, 0.6, count), np.zeros(count), random.uniform(-0.5, 0.5, count))
        )
        moved = np.zeros((count, 3))
        for tick in range(400):
            world.command_all(wanted)
            world.step()
            if tick >= 100:
                moved[:, :2] += world.robots.velocity[:, :2] / 300
                moved[:, 2] += world.robots.rotation_rate[:, 2] / 300
        off = np.abs(moved - wanted)
        figures[f'speed_error_{model}_m_s'] = float(np.median(off[:, 0]))
        figures[f'speed_error_p95_{model}_m_s'] = percentile(off[:, 0].tolist(), 95)
        figures[f'turn_error_{model}_rad_s'] = float(np.median(off[:, 2]))
        figures[f'turn_error_p95_{model}_rad_s'] = percentile(off[:, 2].tolist(), 95)
        world.close()
    return figures


def camera(effort: float) -> dict[str, float]:
    """One picture, 160 x 120, colour and depth, with four robots in the world."""
    camera = HeadCamera(_floor(), 4)
    world = World(Setup(_floor(), _team(4)))
    state = world.snapshot()
    world.close()
    cost_s = _cpu_s(lambda: camera.look(0, state), round(50 * effort) + 5)
    camera.close()
    return {'camera_ms': 1e3 * cost_s}


PARTS: dict[str, Callable[[float], dict[str, float]]] = {
    part.__name__: part
    for part in (dynamic, both_cores, kinematic, errands, aisles, pushes, steps, tracking, camera)
}


def _cpu_s(call: Callable[[], object], times: int) -> float:
    """[s] of the processor per call."""
    call()
    began = time.thread_time()
    for _ in range(times):
        call()
    return (time.thread_time() - began) / times


def _floor() -> Floor:
    return Floor(name='floor', bounds=(-500, -500, 500, 500), places={})


def _team(robots: int, tier: str = 'dynamic', model: str = 'unitree_g1') -> tuple[RobotStart, ...]:
    side = int(np.ceil(np.sqrt(robots)))
    return tuple(
        RobotStart(f'r{i}', (3.0 * (i % side), 3.0 * (i // side), 0.0), model=model, tier=tier)  # type: ignore[arg-type]
        for i in range(robots)
    )


if __name__ == '__main__':
    main()
