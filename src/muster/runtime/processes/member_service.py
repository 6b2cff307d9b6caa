# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster_robot --supervise`: runs the processes that `ros2 launch` starts for one member."""

from __future__ import annotations

import os
import sys
import time
from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path

from muster.core.types import ConfigurationError
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team
from muster.runtime.processes.process_specs import ProcessSpec, RestartPolicy, process_specs
from muster.runtime.processes.stop_signals import StopSignals
from muster.runtime.processes.supervisor import CANNOT_START, Exited, GivenUp, Supervisor

POLL_S = 0.1


def member_specs(
    team_name: str,
    member: str,
    data: Path,
    ros_arguments: Sequence[str] = (),
    *,
    contacts: Sequence[str] = (),
    has_nav2: bool = False,
    without_skills: Sequence[str] = (),
    runs_models: bool = True,
) -> list[ProcessSpec]:
    """Return the member's own process first. If the file of another process is wrong, that is
    reported and the member runs alone.

    Raises
    ------
    ConfigurationError
        the team file is wrong, or the member is not in it.
    """
    team_file = find_config(team_name, 'teams')
    team, _ = read_team(team_file)
    specs_of = partial(
        process_specs,
        team_file=team_file,
        data_folder=data,
        robots=[member],
        have_nav2=has_nav2,
        contacts=contacts,
        restart=RestartPolicy(limit=sys.maxsize),
        inherited=os.environ,
        without_skills=without_skills,
    )
    specs = specs_of(team.model_copy(update={'equipment': ''}), runs_models=False)
    try:
        specs = specs_of(team, runs_models=runs_models)
    except ConfigurationError as error:
        print(f'{member} runs without its other processes: {error}', file=sys.stderr)
    given = [word.partition('__ns:=')[2] for word in ros_arguments if '__ns:=' in word]
    namespace = {'MUSTER_NAMESPACE': given[0].rpartition('/')[0]} if given else {}
    return [
        replace(one, arguments=(*one.arguments, *ros_arguments))
        if one.is_node
        else replace(one, environment={**one.environment, **namespace})
        for one in specs
    ]


def supervise(specs: Sequence[ProcessSpec]) -> int:
    """Run until a signal comes, or the first process cannot start; return the exit status."""
    with StopSignals() as stop, Supervisor(specs, None) as supervisor:
        supervisor.start()
        while not stop.is_set:
            for change in supervisor.poll():
                if isinstance(change, Exited):
                    print(f'{change.name} has ended with status {change.status}', file=sys.stderr)
                elif isinstance(change, GivenUp):
                    print(f'{change.name} is not restarted: {change.reason}', file=sys.stderr)
                    if change.name == specs[0].name:
                        return CANNOT_START
            time.sleep(POLL_S)
    return os.EX_OK
