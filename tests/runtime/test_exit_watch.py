# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Two members on the loopback interface. The watched one is a process of its own where it dies."""

import os
import signal
import subprocess
import sys
from contextlib import closing

import msgspec
import pytest
from tests.waiting import wait_until

from muster.runtime.processes.exit_watch import ExitWatch, Invitation

HERE = ('127.0.0.1',)
PEER = """
import sys
from muster.runtime.processes.exit_watch import ExitWatch
watch = ExitWatch(('127.0.0.1',), lambda *_: None)
watch.serve(['a'])
watch.begin_life(7)
watch.accept('a', bytes.fromhex(sys.argv[1]), 0.0)
watch.tick(0.0)
print(flush=True)
sys.stdin.read()
"""


@pytest.fixture
def watcher():
    invitations = []
    with closing(ExitWatch(HERE, lambda robot, payload: invitations.append(payload))) as watch:
        watch.serve(['b'])
        watch.tick(0.0)
        yield watch, invitations


def settle(now, *watches):
    for watch in watches * 4:
        watch.tick(now)


def test_a_killed_process_group_has_ended_and_a_frozen_one_has_not(watcher):
    watch, invitations = watcher
    command, pipe = [sys.executable, '-c', PEER, invitations[0].hex()], subprocess.PIPE
    with subprocess.Popen(command, stdin=pipe, stdout=pipe, start_new_session=True) as peer:
        peer.stdout.readline()
        settle(0.0, watch)
        peer.send_signal(signal.SIGSTOP)
        os.waitpid(peer.pid, os.WUNTRACED)
        settle(100.0, watch)
        while_frozen = dict(watch.ended), len(invitations)
        os.killpg(peer.pid, signal.SIGKILL)
    assert while_frozen == ({}, 1)
    wait_until(lambda: watch.tick(100.0) or watch.ended == {'b': 7}, 'the end')
    watch.heard('b', 8)
    assert not watch.ended


def test_repeated_invitations_and_a_new_incarnation_are_no_end(watcher):
    watch, invitations = watcher
    with closing(ExitWatch(HERE, lambda *_: None)) as peer:
        peer.serve(['a'])
        for _ in range(2):
            peer.accept('a', invitations[0], 0.0)
            settle(0.0, peer, watch)
        peer.begin_life(2)
        settle(0.0, watch)
        settle(1.0, watch)
        assert not watch.ended
        peer.accept('a', invitations[1], 1.0)
        settle(1.0, peer, watch)
    settle(1.0, watch)
    assert watch.ended == {'b': 2}


def test_a_wrong_invitation_tells_nothing(watcher):
    watch, invitations = watcher
    port = msgspec.msgpack.decode(invitations[0])['port']
    with closing(ExitWatch(HERE, lambda *_: None)) as peer:
        peer.serve(['a'])
        for payload in (b'', b'\xc1', msgspec.msgpack.encode(Invitation(HERE, port, b'other'))):
            peer.accept('a', payload, 0.0)
            settle(0.0, peer, watch)
    settle(0.0, watch)
    assert not watch.ended
