# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Starts `press.js`, an OPC UA server that shares no code with the link."""

import json
import os
import socket
import subprocess
from pathlib import Path

import pytest

PASSWORD = 'open sesame'


class Press:
    """Its folder gets the files that a client needs: certificates, a key and the password."""

    def __init__(self, folder):
        pytest.importorskip('asyncua')
        if 'NODE_OPCUA' not in os.environ:
            pytest.skip('needs node-opcua; run tools/fetch_test_tools')
        self.folder = folder
        with socket.create_server(('127.0.0.1', 0)) as free:
            self.port = free.getsockname()[1]
        (folder / 'password').write_text(f'{PASSWORD}\n')
        manual = (Path(__file__).parents[2] / 'docs/guides/machine.md').read_text()
        command = manual[manual.index('openssl req') :].partition('```')[0]
        subprocess.run(['sh', '-c', command], cwd=folder, check=True, capture_output=True)

    @property
    def entry(self):
        """The server's entry in an equipment file."""
        return {
            'url': f'opc.tcp://127.0.0.1:{self.port}',
            'certificate_file': str(self.folder / 'muster.pem'),
            'key_file': str(self.folder / 'muster.key'),
            'server_certificate_file': str(self.folder / 'server.pem'),
            'username': 'muster',
            'password_file': str(self.folder / 'password'),
        }

    def __enter__(self):
        self.start()
        return self

    def __exit__(self, *_):
        self.kill()

    def start(self):
        self._process = subprocess.Popen(
            ['node', Path(__file__).with_suffix('.js'), str(self.port), self.folder],
            env=os.environ | {'XDG_CONFIG_HOME': str(self.folder)},
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
        )
        self.set()

    def kill(self):
        with self._process:
            self._process.kill()

    def set(self, **values):
        """Change variables, and return all. `finish='Done'` ends the cycle."""
        print(json.dumps(values), file=self._process.stdin, flush=True)
        for line in self._process.stdout:
            if line.startswith('memory '):
                return json.loads(line.removeprefix('memory '))
        raise AssertionError('the server has ended')

    def __getitem__(self, name):
        return self.set()[name]
