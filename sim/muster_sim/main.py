# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""muster_sim: the simulated world of a team, on ROS 2."""

from __future__ import annotations

import importlib.util
import os
import sys
from dataclasses import replace
from pathlib import Path

import click

from muster.cli.arguments.options import glide_option, network_option, simulator_option
from muster.cli.arguments.quantities import Duration
from muster.cli.terminal.output import echo
from muster.core.types import ConfigurationError, MusterError
from muster.runtime.files.path_option import UserPath
from muster.runtime.processes.isolation import simulation_environment
from muster.runtime.simulators import PYBULLET

NEEDED = {
    'pybullet': 'run `make setup`, or `pip install pybullet`',
    'onnxruntime': 'run `make setup`, or `pip install onnxruntime`',
    'rclpy': "source ROS 2's setup file, or run `make setup`",
    'muster_msgs': "source the workspace's setup file, or run `make setup`",
}
"""What may be missing, and the remedy."""


@click.command(context_settings={'help_option_names': ['-h', '--help']})
@click.option(
    '--team', required=True, metavar='FILE', help='Team file, or the name of one in config/teams.'
)
@click.option('--world', metavar='FILE', help="World file, instead of the team's own.")
@click.option('--seed', default=0, show_default=True, help='Random seed.')
@click.option(
    '--rate',
    default=1.0,
    show_default=True,
    type=click.FloatRange(min=0.0),
    help='Simulated seconds per second; 0 = as fast as possible.',
)
@click.option('--gui', is_flag=True, help="Show the simulator's window.")
@click.option(
    '--hoist-after',
    default=8.0,
    show_default=True,
    type=Duration(min=0.0),
    metavar='SECONDS',
    help='Time until a fallen robot is lifted upright; 0 = never.',
)
@click.option(
    '--hoist-needs-company',
    is_flag=True,
    help='Lift a fallen robot only while another robot stands by.',
)
@click.option(
    '--film',
    type=UserPath(dir_okay=False, path_type=Path),
    help='Record the motion in this file, for `muster sim render`.',
)
@click.option(
    '--handling',
    default='{}',
    metavar='JSON',
    help='Limits of sight and grasps, as in a scenario: {"sight_m": 4, "failed_grasps": 0.1}.',
)
@click.option(
    '--bodies',
    default='{}',
    metavar='JSON',
    help='Gauges, tapering and dead docks, as in a scenario: {"g1_1": {"gauge_step": 0.01}}.',
)
@simulator_option
@glide_option
@click.option(
    '--scene',
    type=UserPath(exists=True, dir_okay=False, path_type=Path),
    help="An SDF world for Gazebo, from which `muster import` has made the team's world file.",
)
@network_option
def cli(
    team: str,
    world: str | None,
    seed: int,
    rate: float,
    gui: bool,
    hoist_after: float,
    hoist_needs_company: bool,
    film: Path | None,
    allow_network: bool,
    handling: str = '{}',
    bodies: str = '{}',
    simulator: str = PYBULLET,
    glide: bool = False,
    scene: Path | None = None,
) -> None:
    """Simulate a team of humanoids: walls, shelves, parcels, batteries, sensors and failures.

    Each robot's topics are in its namespace (odom, joint_states, imu, battery, cmd_vel, grip,
    ...). Failures are injected through /sim/inject_failure. Ctrl-C ends the simulation.
    """
    for module, remedy in NEEDED.items():
        if importlib.util.find_spec(module) is None:
            raise ConfigurationError(f'the Python module {module!r} is not installed: {remedy}')
    if gui and not os.environ.get('DISPLAY'):
        raise ConfigurationError(
            '--gui needs a display, and DISPLAY is not set: leave the option out'
        )
    os.environ.update(simulation_environment(os.environ, allows_network=allow_network))
    # Imported here, so that --help and mistakes in the options need no ROS.
    from muster.runtime.files.robots.battery_traits import (
        battery_traits_of,
    )
    from muster.runtime.files.robots.handling import handling_of
    from muster_sim.ros.simulation import Simulation
    from muster_sim.setup_file import read_setup

    setup = read_setup(
        team,
        world,
        seed,
        hoist_after,
        with_window=gui,
        hoist_needs_company=hoist_needs_company,
        handling=handling_of(handling),
        bodies=battery_traits_of(bodies),
    )
    setup = replace(setup, simulator=simulator, scene=scene, allows_network=allow_network)
    Simulation(setup.gliding() if glide else setup, rate, film).run()


def main() -> None:
    """Console entry: mistakes are told in a sentence (status 2), a lost physics process likewise
    (1)."""
    options = sys.argv[1:]
    if '--ros-args' in options:
        options = options[: options.index('--ros-args')]
    try:
        cli.main(args=options, prog_name='muster_sim')
    except MusterError as error:
        echo(f'muster_sim: {error}', err=True)
        sys.exit(2 if isinstance(error, ConfigurationError) else 1)
