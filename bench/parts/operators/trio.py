# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Three simulated robots on ROS that walk up and down, and the commands that reach them."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
from contextlib import ExitStack
from pathlib import Path
from typing import Any

MUSTER = str(Path(sys.executable).with_name('muster'))
PATROLS = [(f'{aisle}_east', f'{aisle}_west') for aisle in ('north', 'middle', 'south')]


class Trio:
    """The team and all commands end with `stack`."""

    def __init__(self, stack: ExitStack) -> None:
        self._stack = stack
        self.folder = stack.enter_context(tempfile.TemporaryDirectory())
        self.domain: int = self.answer('up', 'trio', '--runs', self.folder)['domain_id']
        for stops in PATROLS:
            self.answer('submit', 'go_to', *stops * 4, '--retries', '100')

    def start(self, *arguments: str) -> subprocess.Popen[bytes]:
        """Start a command."""
        own = {**os.environ, 'XDG_RUNTIME_DIR': self.folder, 'XDG_CONFIG_HOME': self.folder}
        process = subprocess.Popen([MUSTER, *arguments], env=own, stdout=subprocess.PIPE)
        self._stack.enter_context(process)
        self._stack.callback(process.terminate)
        return process

    def answer(self, *arguments: str) -> Any:
        """Return the first thing that a command prints."""
        output = self.start(*arguments, '--json').stdout
        assert output is not None
        return json.loads(output.readline())
