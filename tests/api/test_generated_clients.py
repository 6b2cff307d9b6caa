# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Clients that generators make of the OpenAPI document, with default options, drive a team."""

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from muster.api.openapi import document

pytestmark = [pytest.mark.ros, pytest.mark.team, pytest.mark.slow]
SOURCES = Path(__file__).with_name('generated')
PATH = f'{Path(sys.executable).parent}{os.pathsep}{os.environ["PATH"]}'


def run(folder, *command):
    environment = {**os.environ, 'PATH': PATH}
    done = subprocess.run(command, cwd=folder, env=environment, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr
    return done


def python_program(folder):
    made = run(folder, 'openapi-python-client', 'generate', '--path', 'openapi.json')
    assert 'warning' not in (made.stdout + made.stderr).lower()
    return sys.executable, shutil.copy(folder / 'drive.py', folder / 'muster-client')


def typescript_program(folder):
    run(folder, 'npm', 'ci', '--prefer-offline', '--ignore-scripts', '--no-audit')
    programs = folder / 'node_modules/.bin'
    run(folder, programs / 'openapi-typescript', 'openapi.json', '-o', 'muster.d.ts')
    options = '--strict', '--module', 'nodenext', '--target', 'es2022'
    run(folder, programs / 'tsc', *options, 'drive.ts')
    return 'node', 'drive.js'


@pytest.mark.parametrize(
    ('tool', 'generate'), [('openapi-python-client', python_program), ('npm', typescript_program)]
)
def test_a_generated_client_submits_and_changes_a_task(serve, tmp_path, tool, generate):
    if not shutil.which(tool, path=PATH):
        pytest.skip(f'there is no {tool}')
    folder = shutil.copytree(SOURCES, tmp_path / 'client')
    (folder / 'openapi.json').write_text(json.dumps(document()))
    program = generate(folder)
    with serve(['alpha']) as served:
        seen = run(folder, *program, f'{served.urls[0]}/api/v1', served.token).stdout
    assert json.loads(seen) == {
        'task': ['DONE', 200, 'r1', 5],
        'stale': 412,
        'batch': [True],
        'by': 'wms',
        'leader': 'r1',
    }
