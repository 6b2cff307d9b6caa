# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A team with `lan` timing takes a long order list, and works on it."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest

from muster import Client

from .served_team import MUSTER, ServedTeam, wait_for

pytestmark = [pytest.mark.ros, pytest.mark.team, pytest.mark.soak, pytest.mark.timeout(600)]
ORDERS = 10_100
PLACES = ('west', 'middle', 'east', 'far')


def test_ten_thousand_waiting_tasks_cause_no_election(tmp_path: Path, domain_id: int) -> None:
    orders = tmp_path / 'orders.csv'
    rows = (f'o{number},go_to,{PLACES[number % 4]}\n' for number in range(ORDERS))
    orders.write_text('id,kind,stops\n' + ''.join(rows))
    with (
        ServedTeam(tmp_path, domain_id, served=1, timing='lan') as team,
        Client(team.urls, token=team.token) as client,
    ):
        term = client.status().team.term
        subprocess.run(
            [*MUSTER, 'submit-all', str(orders), '--url', team.urls[0]],
            env={**team.environment, 'MUSTER_TOKEN': team.token},
            capture_output=True,
            check=True,
        )
        wait_for(lambda: client.status().team.tasks_pending >= 10_000, 'the whole list')
        done = client.status().team.tasks_done
        wait_for(lambda: client.status().team.tasks_done >= done + 5, 'more work')
        assert client.status().team.term == term
