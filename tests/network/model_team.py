# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A hosted team whose robots each run a ladder in a control loop."""

import json
import os
import subprocess
import sys
from pathlib import Path

import numpy as np
from tests.runtime.rollout.fleet import write_ladder

from muster.runtime.processes.supervisor import find_executable

from .hosts import DIES_WITH_US
from .team import NETWORK, HostedTeam, _end

WEIGHT = np.arange(8.0).reshape(4, 2)


class ModelTeam(HostedTeam):
    def _open(self):
        super()._open()
        own = self.ladder('own', 1.0)
        for name in self.names:
            script = Path(__file__).with_name('control_loop.py')
            self._run(name, f'{name}_versions', sys.executable, script, own, self.data, name)
        self.until(lambda: all(map(self.versions, self.names)), 'control loops')

    def ladder(self, name, factor, megabytes=0.0):
        """A version whose outputs are a multiple of the first one's, padded to a size."""
        file = write_ladder(
            self.folder / name, [(factor * WEIGHT, np.zeros(2))], period_s=1.0, deadline_s=1.0
        )
        with np.load(file.with_name('model.npz')) as layers:
            arrays = dict(layers)
        padding = np.frombuffer(np.random.default_rng(0).bytes(int(1e6 * megabytes)), np.uint8)
        np.savez(file.with_name('model.npz'), **arrays, padding=padding)
        return file

    def versions(self, name):
        """Those that a robot has acted on, in order."""
        return (self.folder / f'{name}_versions.out').read_text().split()

    def command(self, *words):
        """Start `muster model ...` on the operator's computer."""
        program = find_executable('muster', 'muster')
        return self._run('operator', 'command', program, 'model', *words, '--json')

    def await_event(self, kind, process, patience_s=150.0):
        """Wait for an event that a command is to cause."""
        self.until(lambda: self.heard(kind) or process.poll(), kind, patience_s)
        assert self.heard(kind), (self.folder / 'command.err').read_text()

    def result(self, process, patience_s=150.0):
        """The exit status of a command, and what it printed."""
        self.until(lambda: process.poll() is not None, 'the end of a command', patience_s)
        printed = (self.folder / 'command.out').read_text()
        assert printed, (self.folder / 'command.err').read_text()
        return process.returncode, json.loads(printed)

    def _run(self, host, log, *command):
        with (
            (self.folder / f'{log}.out').open('wb') as out,
            (self.folder / f'{log}.err').open('wb') as err,
        ):
            process = subprocess.Popen(
                (*DIES_WITH_US, *self.hosts[host].inside, *map(str, command)),
                env={**os.environ, **NETWORK},
                stdout=out,
                stderr=err,
            )
        self._cleanup.callback(_end, process)
        return process
