# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What `muster record` does: listen, write, and see to the files once a second."""

from __future__ import annotations

import os
import re
from collections import deque
from dataclasses import dataclass
from pathlib import Path

from muster.cli.runs.map_drawing import MARKERS, drawing
from muster.cli.terminal.output import echo, print_json
from muster.client.exits import FailedError
from muster.client.ros.live_runs import LiveRuns, given_domain, run_folder, team_environment
from muster.client.ros.ros_session import RosSession
from muster.core.types import ConfigurationError
from muster.dashboard.recording.floor_plan import keep_plan
from muster.dashboard.recording.folder import Limits, Recording, files_in
from muster.dashboard.recording.listener import TOLD, Listener
from muster.dashboard.web.floor import Floor
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team
from muster.runtime.processes.stop_signals import StopSignals
from muster.scenarios.runs.team_run import new_folder

LOOK_S = 1.0
"""[s] between two looks for new topics, and the most that is lost with this process."""


@dataclass(frozen=True)
class Order:
    """What shall be recorded, and where."""

    folder: Path | None
    """None: a new one in recordings/."""
    also: tuple[str, ...]
    limits: Limits
    team_file: str
    """Or the name of one; empty: that of the team that was started here."""


def record_team(order: Order, *, as_json: bool) -> bool:
    """Record until a signal comes; whether anything was heard.

    Raises
    ------
    NoTeamError
        if there is no team here, and no domain is given.
    ConfigurationError
        if a pattern, the team file or the folder is wrong.
    FailedError
        if the disk is full, or fails otherwise.
    """
    for pattern in order.also:
        try:
            re.compile(pattern)
        except re.error as error:
            raise ConfigurationError(
                f'--also {pattern!r} is no regular expression: {error}'
            ) from error
    environment = team_environment()
    plan = find_config(order.team_file, 'teams') if order.team_file else _plan_here(environment)
    folder = order.folder or new_folder(Path('recordings'))
    try:
        with StopSignals() as stop, Recording(folder, order.limits) as recording:
            _tell_mended(recording.mended)
            if plan is not None:
                keep_plan(plan, folder)
            floor = Floor(*read_team(plan)) if plan is not None else None
            with RosSession('muster_record', environment) as session, drawing(floor) as drawn:
                listener = Listener(session.node, (*TOLD, *order.also), recording.add)
                domain = os.environ.get('ROS_DOMAIN_ID', '0')
                echo(f'Recording ROS domain {domain} in {folder}   Ctrl-C ends it', err=True)
                _listen(session, listener, recording, stop, drawn)
    except OSError as error:
        raise FailedError(f'{folder}: cannot be written ({error.strerror})') from error
    result = {
        'folder': str(folder),
        'messages': recording.messages,
        'topics': len(listener.topics),
        'files': len(files_in(folder)),
    }
    if as_json:
        print_json(result)
    else:
        echo('{messages} messages of {topics} topics; files in {folder}: {files}'.format(**result))
    return recording.messages > 0


def _listen(
    session: RosSession,
    listener: Listener,
    recording: Recording,
    stop: StopSignals,
    drawn: deque[bytes],
) -> None:
    def is_over() -> bool:
        while drawn:
            recording.add(MARKERS, drawn.popleft())
        return stop.is_set

    told: set[str] = set()
    while not stop.is_set:
        listener.look()
        session.spin_until(is_over, LOOK_S)
        recording.flush()
        for topic in listener.troubles.keys() - told:
            told.add(topic)
            echo(f'{topic} is left out: {listener.troubles[topic]}', err=True)


def mend_files(folder: Path, *, as_json: bool) -> None:
    """Complete what a killed recorder has left.

    Raises
    ------
    ConfigurationError
        if it is being recorded there, or a file is damaged otherwise.
    """
    with Recording(folder, Limits()) as recording:
        if as_json:
            print_json({'mended': [str(path) for path in recording.mended]})
        elif recording.mended:
            _tell_mended(recording.mended)
        else:
            echo(f'{folder}: every file is complete')


def _tell_mended(paths: list[Path]) -> None:
    for path in paths:
        echo(f'{path}: its recorder was killed; it is complete again', err=True)


def _plan_here(environment: dict[str, str]) -> Path | None:
    """The team file of the team that was started on this machine."""
    domain = given_domain({**os.environ, **environment})
    for run in LiveRuns(run_folder()).all():
        if run.domain_id == domain and run.team_file:
            return Path(run.team_file)
    return None
