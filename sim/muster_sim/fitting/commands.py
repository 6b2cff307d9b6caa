# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster sim robot`: the commands for a robot model of your own."""

from __future__ import annotations

import os
from pathlib import Path

import click

from muster.cli.terminal.output import echo
from muster.core.types import ConfigurationError
from muster.runtime.files.path_option import UserPath
from muster.runtime.paths import user_path

FILE = UserPath(exists=True, dir_okay=False, path_type=Path)


@click.group()
def robot() -> None:
    """Draft and measure a robot model of your own.

    A team file names the model of each robot, such as `model: h1.yaml`.
    """


@robot.command('gait')
@click.argument('config', type=FILE)
@click.option('--urdf', type=FILE, help='The description, which names the joints.')
@click.option(
    '--joints',
    metavar='NAME,NAME,...',
    help="Instead of --urdf: all joints, in the SDK's order for deploy.yaml, or in Isaac Lab's "
    'for env.yaml.',
)
@click.option(
    '-o',
    '--output',
    type=UserPath(dir_okay=False, path_type=Path),
    help='Write the gait file here, instead of printing it.',
)
def draft_gait(config: Path, urdf: Path | None, joints: str | None, output: Path | None) -> None:
    """Draft a gait file from the configuration that Isaac Lab exports.

    CONFIG is params/env.yaml, IO_descriptors.yaml, or params/deploy.yaml of unitree_rl_lab.

    \b
    Example:
      muster sim robot gait params/deploy.yaml --urdf g1.urdf -o g1_gait.yaml
    """
    from muster_sim.fitting.gait_draft import gait_text
    from muster_sim.fitting.isaac_lab import read_export

    _refuse_existing(output)
    names = (joints or '').replace(',', ' ').split()
    _give(gait_text(read_export(config, urdf, names), config), output)


@robot.command()
@click.argument('urdf', type=FILE)
@click.option('--gait', type=FILE, help='The gait file, whose posture is measured.')
@click.option('--policy', type=FILE, help='The walking policy of that gait, as ONNX.')
@click.option(
    '--package', multiple=True, metavar='NAME=FOLDER', help='A ROS package that is not installed.'
)
@click.option('--xacro-arg', multiple=True, metavar='NAME=VALUE', help='An argument of xacro.')
@click.option(
    '-o',
    '--output',
    type=UserPath(dir_okay=False, path_type=Path),
    help='Write the model file here, instead of printing it.',
)
def draft(
    urdf: Path,
    gait: Path | None,
    policy: Path | None,
    package: tuple[str, ...],
    xacro_arg: tuple[str, ...],
    output: Path | None,
) -> None:
    """Draft a robot model file from a URDF or xacro file.

    The feet, the hands, the camera and the size are measured on its shapes.

    \b
    Example:
      muster sim robot draft h1.urdf --gait h1_gait.yaml --policy h1.onnx -o h1.yaml
    """
    from muster_sim.fitting.draft import draft_model

    if policy and not gait:
        raise click.UsageError('--policy needs --gait, which says what the policy observes.')
    _refuse_existing(output)
    folder = (output.parent if output else Path()).resolve()

    def relative(path: Path | None) -> str:
        return os.path.relpath(path.resolve(), folder) if path else ''

    packages = _pairs('--package', package)
    text = draft_model(
        folder,
        relative(policy),
        urdf=relative(urdf),
        gait=relative(gait),
        packages={name: relative(user_path(path)) for name, path in packages.items()},
        xacro_args=_pairs('--xacro-arg', xacro_arg),
    )
    _give(text, output)


@robot.command()
@click.argument('model')
@click.option(
    '--speed',
    default=0.6,
    show_default=True,
    type=click.FloatRange(0.1, 3.0),
    help='The commanded speed, in m/s.',
)
def measure(model: str, speed: float) -> None:
    """Walk a robot model, and measure its speed, braking and drift.

    MODEL is a robot model file. The command prints the lines for the gait file and the team file.
    """
    from muster.runtime.files.robots.model_file import read_model
    from muster.runtime.files.yaml_file import file_error
    from muster.sites.model_checks import model_mistakes
    from muster_sim.fitting.measure import measure_walk

    file, path = read_model(model)
    if mistakes := list(model_mistakes(file, path.parent, is_strict=False)):
        raise file_error(path, mistakes)
    echo(measure_walk(str(path), speed).text(), nl=False)


def _refuse_existing(output: Path | None) -> None:
    if output and output.exists():
        raise ConfigurationError(f'{output} exists and may hold your changes; name another file')


def _give(text: str, output: Path | None) -> None:
    from muster.sites.writing import write_files

    if output is None:
        echo(text, nl=False)
        return
    write_files({output: text.encode()})
    echo(f'{output}: written; read it, and run `muster check {output}`')


def _pairs(option: str, given: tuple[str, ...]) -> dict[str, str]:
    if wrong := next((one for one in given if '=' not in one[1:]), None):
        raise click.UsageError(f'{option} is {wrong!r}, but must have the form NAME=VALUE.')
    return dict(one.split('=', 1) for one in given)
