# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Debian's Prometheus, scraping one dashboard on loopback."""

from __future__ import annotations

import json
import re
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from urllib.parse import urlencode
from urllib.request import ProxyHandler, build_opener

from tests.waiting import wait_until

IS_INSTALLED = all(map(shutil.which, ('prometheus', 'promtool')))
ABSENT = 'there is no Prometheus: `apt-get install --no-install-recommends prometheus`'
PATIENCE_S = 120.0
_OPEN = build_opener(ProxyHandler({})).open


def lint(text: bytes) -> None:
    """Have promtool check the format and the naming conventions."""
    result = subprocess.run(['promtool', 'check', 'metrics'], input=text, capture_output=True)
    assert result.returncode == 0, result.stderr.decode()


class Prometheus:
    def __init__(self, port: int) -> None:
        self._url = f'http://127.0.0.1:{port}/api/v1/query?'

    def query(self, expression: str) -> list[float]:
        try:
            with _OPEN(self._url + urlencode({'query': expression}), timeout=30) as response:
                return [float(one['value'][1]) for one in json.load(response)['data']['result']]
        except OSError:  # It is not ready yet.
            return []

    def expect(self, condition: str) -> None:
        """Wait until a PromQL condition holds for some series."""
        wait_until(lambda: self.query(condition), condition, PATIENCE_S)


@contextmanager
def scraping(port: int, folder: Path) -> Iterator[Prometheus]:
    job = {'job_name': 'muster', 'static_configs': [{'targets': [f'127.0.0.1:{port}']}]}
    config = folder / 'prometheus.yml'
    config.write_text(json.dumps({'global': {'scrape_interval': '1s'}, 'scrape_configs': [job]}))
    command = [
        'prometheus',
        f'--config.file={config}',
        f'--storage.tsdb.path={folder / "series"}',
        '--web.listen-address=127.0.0.1:0',
    ]
    with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as process:
        assert process.stderr is not None
        try:
            lines = (re.search(r'"Listening on" address=\S+:(\d+)', one) for one in process.stderr)
            yield Prometheus(int(next(filter(None, lines))[1]))
        finally:
            process.kill()
