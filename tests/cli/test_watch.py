# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster watch` on a terminal of its own."""

import os
import select
import shlex
import shutil
import subprocess

import pytest
from tests.waiting import wait_until

from .conftest import MUSTER

pytestmark = pytest.mark.ros

DEADLINE_S = 60.0


def read_until(terminal, expected):
    """What appears on a terminal until it holds `expected`."""
    shown = bytearray()

    def read():
        if select.select([terminal], [], [], 1.0)[0]:
            shown.extend(os.read(terminal, 65536))

    wait_until(lambda: expected in shown, lambda: shown, DEADLINE_S, step=read)
    return bytes(shown)


def test_the_whole_terminal_shows_the_team_until_q_gives_it_back(start):
    process, terminal = start().on_terminal('watch')
    shown = read_until(terminal, b'q ends the view')
    assert b'\x1b[?1049h' in shown, 'the alternate screen'
    for expected in (b'team fake', b'g1_1', b'g1_2'):
        assert expected in shown
    os.write(terminal, b'q')
    read_until(terminal, b'\x1b[?1049l')
    assert process.wait(DEADLINE_S) == 0
    os.close(terminal)


@pytest.mark.skipif(shutil.which('tmux') is None, reason='`apt-get install tmux`')
def test_under_tmux_it_fits_the_window_and_gives_the_shell_back(start, tmp_path):
    muster = start()
    tmux = ('tmux', '-S', str(tmp_path / 'tmux'), '-f', '/dev/null')

    def shown():
        return subprocess.check_output([*tmux, 'capture-pane', '-p', '-t', 'team'], text=True)

    def until(condition):
        wait_until(lambda: condition(shown()), shown, DEADLINE_S)

    size = ('-x', '110', '-y', '32')
    subprocess.check_call(
        [*tmux, 'new-session', '-d', '-s', 'team', *size, 'sh'], env=muster.environment
    )
    try:
        subprocess.check_call(
            [*tmux, 'send-keys', '-t', 'team', shlex.join([*MUSTER, 'watch']), 'Enter']
        )
        until(lambda text: 'q ends the view' in text and 'g1_2' in text and 'team fake' in text)
        subprocess.check_call([*tmux, 'resize-window', '-t', 'team', '-x', '80', '-y', '24'])
        until(lambda text: 'q ends the view' in text and 'g1_2' in text)
        assert max(map(len, shown().splitlines())) <= 80
        subprocess.check_call([*tmux, 'send-keys', '-t', 'team', 'q'])
        until(lambda text: 'q ends the view' not in text)
    finally:
        subprocess.check_call([*tmux, 'kill-server'])
