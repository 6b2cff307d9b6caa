# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster init`."""

from __future__ import annotations

import json
import keyword
import re
import shlex
import sys
from pathlib import Path

import click

from muster.cli.terminal.output import echo, json_option
from muster.core.types import ConfigurationError
from muster.runtime.files.path_option import UserPath

NAME = re.compile('[a-z][a-z0-9_]{0,39}')
TAKEN = {'muster', 'muster_sim', 'muster_msgs', 'launch', 'resource', 'rclpy', 'setup', 'build'}
"""A package with one of these names would hide a module or a folder that the project needs."""
JOBS = ('totes', 'machine', 'round', 'kitting')


@click.command()
@click.argument('folder', type=UserPath(file_okay=False, path_type=Path))
@click.option('--name', help="Of the package and the team; by default, the folder's.")
@click.option('--job', type=click.Choice(JOBS), help='Write a working example of this job.')
@click.option(
    '--robot',
    type=click.Choice(['unitree_g1']),
    help="Write a round for this robot, with the bring-up of the robot's stock drivers.",
)
@json_option
def init(
    folder: Path, name: str | None, as_json: bool, job: str | None = None, robot: str | None = None
) -> None:
    """Write a new project: a team, a world, a scenario and a skill.

    The project is a Python package and a ROS 2 package, with a test and a launch file. With --job
    or --robot it has a mission and a guide instead of a skill, and needs no installation. No file
    that is there already is changed.

    Its keys are in the folder `keys`, which git ignores. This account becomes its first operator.

    \b
    Example:
      muster init my_team
      muster rehearse my_team/scenario.yaml
    """
    from muster.client.identity import account
    from muster.runtime.files.share import share_folder
    from muster.runtime.files.team_file import Team
    from muster.runtime.files.yaml_file import read_yaml
    from muster.runtime.team_keys import account_key, create_missing
    from muster.sites.writing import write_files

    name = _checked(name or re.sub('[^a-z0-9]+', '_', folder.resolve().name.lower()).strip('_'))
    if robot and job not in (None, 'round'):
        raise ConfigurationError(
            f'the job {job} needs hands, and no stock driver of a {robot} grasps; leave out --job '
            'or --robot'
        )
    kind = f'robot_projects/{robot}' if robot else f'jobs/{job}' if job else 'project'
    templates, files = share_folder() / 'config' / kind, {}
    for template in sorted(templates.rglob('*.in')):
        parts = template.relative_to(templates).with_suffix('').parts
        path = folder.joinpath(*(name if one == 'package' else one for one in parts))
        files[path] = template.read_bytes().replace(b'@name@', name.encode())
    if there := [
        str(path) for path in (*files, folder / 'keys') if path.exists() or path.is_symlink()
    ]:
        raise ConfigurationError(
            f'{", ".join(there)} would be replaced, so nothing was written; name another folder'
        )
    owner, team_file = account_key(account()), folder / 'team.yaml'
    write_files(files)
    keys = create_missing(read_yaml(team_file, Team), team_file, owner)
    if as_json:
        echo(json.dumps({'name': name, 'files': [*map(str, (*files, *keys))]}))
        return
    quoted = shlex.quote(str(folder.absolute()))
    echo(f'{folder}: the project {name} is written. Next:')
    echo(f'  cat {quoted}/README.md' if job or robot else f'  pip install -e {quoted}')
    echo(f'  muster rehearse {quoted}/scenario.yaml')


def _checked(name: str) -> str:
    if not NAME.fullmatch(name):
        problem = 'must be up to 40 lower-case letters, digits and _, and begin with a letter'
    elif keyword.iskeyword(name) or name in TAKEN or name in sys.stdlib_module_names:
        problem = 'is taken by Python, ROS or muster'
    else:
        return name
    raise ConfigurationError(f'the name {name!r} {problem}; give another with --name')
