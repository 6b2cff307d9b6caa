# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The three edits that CONTRIBUTING.md shows give a request that works by every way in."""

import subprocess
import sys
from pathlib import Path

import pytest

PROGRAM = r"""
import re, sys
from importlib.machinery import SourceFileLoader
from pathlib import Path

guide = Path('CONTRIBUTING.md').read_text().partition('### Add a request')[2].partition('###')[0]
kind, row, rule = re.findall(r'```py\n(.*?)```', guide, re.S)
union = '\nRequest: TypeAlias = ('
flags = 'from muster.core.ledger.features import Feature\n'
edits = {
    'muster.core.types': lambda text: text.replace(union, f'{kind}{union}OpenLanesAt |'),
    'muster.core.operations.site': lambda text: text.replace('ROWS = (', f'{flags}ROWS = ({row},'),
    'muster.core.ledger.requests': lambda text: text + rule,
}
unedited = SourceFileLoader.get_code
SourceFileLoader.get_code = lambda self, name: (
    compile(edits[name](self.get_source(name)), self.path, 'exec')
    if name in edits else unedited(self, name)
)

import pytest, requests
from tests.api.api_server import Server
from muster.cli.main import cli
from muster.client import RefusedError
from muster.core.types import OpenLanesAt
from muster.ros.base.requests import request_from_msg, request_to_msg
from muster.testing import VirtualTeam

with VirtualTeam() as team:
    client, server = team.client, Server(team, Path(sys.argv[1]))
    a, b = client.site_map()['lanes'][0]
    headers = {'Authorization': f'Bearer {server.owner_token}'}
    url = f'{server.url}/api/v1/lanes/open'
    for ask in (
        lambda: client.perform('open_lanes_at', place=a, request_id='once'),
        lambda: client.request(request_from_msg(request_to_msg(OpenLanesAt('ros', a)))),
        lambda: cli.main(['lane', 'open-at', a], obj=team.transport(), standalone_mode=False),
        lambda: requests.post(url, json={'place': a}, headers=headers),
    ):
        client.close_lane(a, b)
        assert client.closures()
        ask()
        assert not client.closures()
    action = client.actions()[-1]
    assert (action.operation, action.arguments) == ('open_lanes_at', {'place': a}), action
    client.close_lane(a, b)
    client.perform('open_lanes_at', place=a, request_id='once')
    assert client.closures()
    for wrong in ({'place': b, 'request_id': 'once'}, {'place': 'nowhere'}, {'plaice': a}, {}):
        with pytest.raises(RefusedError):
            client.perform('open_lanes_at', **wrong)
    server.close()
"""


@pytest.mark.slow
def test_the_example_of_the_guide(tmp_path):
    command = [sys.executable, '-c', PROGRAM, str(tmp_path)]
    result = subprocess.run(
        command, cwd=Path(__file__).parents[2], capture_output=True, text=True, timeout=300
    )
    assert result.returncode == 0, result.stderr
