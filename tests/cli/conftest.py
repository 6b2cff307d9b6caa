# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A team that is none, and a shell to run `muster` in beside it."""

import os
import pty
import subprocess
import sys
from pathlib import Path

import pytest
from tests import forking
from tests.forking import MUSTER

from muster.client.ros.live_runs import LiveRuns

FAKE = Path(__file__).with_name('scripted_peer.py')


class Shell:
    """Runs `muster` as another terminal would."""

    def __init__(self, folder: Path, team: subprocess.Popen[str] | None = None) -> None:
        self.team = team
        own = dict.fromkeys(('XDG_RUNTIME_DIR', 'XDG_CONFIG_HOME'), str(folder))
        self.environment = {**os.environ, **own}
        self.environment.pop('ROS_DOMAIN_ID', None)

    def __call__(self, *arguments: str, **variables: str) -> subprocess.CompletedProcess[str]:
        return forking.run(
            [*MUSTER, *arguments],
            env={**self.environment, **variables},
            capture_output=True,
            text=True,
            timeout=120,
        )

    def begin(self, *arguments: str, **streams: int) -> subprocess.Popen[str]:
        """A command that goes on until it is stopped."""
        return forking.Popen(
            [*MUSTER, *arguments],
            env=self.environment,
            text=True,
            **{'stdout': subprocess.PIPE, **streams},
        )

    def on_terminal(self, *arguments: str) -> tuple[subprocess.Popen[bytes], int]:
        """A command with a terminal of 120 columns and 40 lines; its other end is a file."""
        ours, theirs = pty.openpty()
        process = forking.Popen(
            [*MUSTER, *arguments],
            env={**self.environment, 'TERM': 'xterm', 'COLUMNS': '120', 'LINES': '40'},
            stdin=theirs,
            stdout=theirs,
            stderr=theirs,
        )
        os.close(theirs)
        return process, ours


@pytest.fixture
def start(tmp_path, domain_id):
    """Starts a fake team in a domain of its own that commands find by themselves."""
    (tmp_path / 'muster').mkdir()
    children = []
    reserved = {'ROS_DOMAIN_ID': str(domain_id)}
    with LiveRuns(tmp_path / 'muster').claim('fake', tmp_path, 'LOCALHOST', reserved) as run:

        def begin(*arguments: str) -> Shell:
            children.append(
                forking.Popen(
                    [sys.executable, str(FAKE), *arguments],
                    env={**os.environ, **run.environment},
                    stdout=subprocess.PIPE,
                    text=True,
                )
            )
            return Shell(tmp_path, children[-1])

        yield begin
        for child in children:
            child.kill()
            child.communicate()


@pytest.fixture
def elsewhere(tmp_path):
    """The shell of a user who runs no team yet."""
    (tmp_path / 'elsewhere').mkdir()
    return Shell(tmp_path / 'elsewhere')
