# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Evacuations and webhooks with three robot processes, each with its own server."""

from __future__ import annotations

import contextlib
import itertools
import tempfile
import time
from pathlib import Path

from tests.api.receiver import Receiver
from tests.api.served_team import ServedTeam, wait_for

from muster import Client
from muster.client.ros.team_link import TeamLink
from muster.core.types import SetEvacuation, TaskState
from muster.invariants.record import Record
from muster.runtime.access.webhooks import WebhooksFile

DOMAIN = 88
PLACES = {'r1': 'west', 'r2': 'middle', 'r3': 'east'}
PATIENCE_S = 30.0


def control_figures(evacuations: int, kills: int) -> dict[str, float]:
    """The longest start of an evacuation, and what kills of the sender do to a webhook."""
    with (
        tempfile.TemporaryDirectory() as folder,
        ServedTeam(Path(folder), DOMAIN) as served,
        Client(served.urls, token=served.token) as team,
    ):
        start_s = max(_evacuation_starts(served, team, evacuations))
        return {'evacuation_start_s': start_s} | _webhook_figures(served, team, kills)


def _evacuation_starts(served: ServedTeam, team: Client, rounds: int) -> list[float]:
    """[s] from sending the request until a client hears that the last robot has left its work."""
    tasks = [
        team.submit('inspect', [at], robot=one, duration_s=3000) for one, at in PLACES.items()
    ]
    ended: set[str] = set()
    times = []

    def hear(record: Record) -> None:
        if record.kind == 'execution_ended':
            ended.add(record.robot)

    with TeamLink({'ROS_DOMAIN_ID': str(DOMAIN)}) as link:
        link.observer.hear_records(hear)
        link.find_team(PATIENCE_S)
        for number in range(rounds):
            wait_for(lambda: len(team.tasks(TaskState.EXECUTING)) == len(tasks), 'three at work')
            link.session.spin_until(lambda: False, 1.0)
            ended.clear()
            began = time.monotonic()
            link.ask(SetEvacuation(f'alarm_{number}', True), PATIENCE_S, '')
            if not link.session.spin_until(lambda: ended == set(served.names), PATIENCE_S):
                raise TimeoutError(f'only {sorted(ended)} have left their work')
            times.append(time.monotonic() - began)
            team.end_evacuation()
    for task in tasks:
        task.cancel()
    return times


def _webhook_figures(served: ServedTeam, team: Client, kills: int) -> dict[str, float]:
    """The sender dies with its robot right after a burst, and comes back after the takeover."""
    with contextlib.closing(Receiver()) as receiver:
        file = WebhooksFile(served.folder / 'muster' / 'webhooks.json')
        receiver.secret = file.add('bench', receiver.url).secret
        cursor = wait_for(team.deliveries, 'a sender')[0].cursor
        for _ in range(kills):
            (record,) = team.deliveries()
            for _ in range(5):
                team.submit('go_to', ['west'], earliest_start_in_s=3600).cancel()
            served.kill(dead := served.sender_of(record))
            team.submit('go_to', ['west'], earliest_start_in_s=3600).cancel()
            wait_for(lambda old=record: team.deliveries()[0].sender != old.sender, 'a takeover')
            served.start(dead)
            served.wait_until_whole()
        team.pause()
        events = team.events(cursor, PATIENCE_S)
        made = {one.id for one in itertools.takewhile(lambda e: e.kind != 'team_paused', events)}
        wait_for(lambda: any(one['kind'] == 'team_paused' for one in receiver.taken), 'the last')
        return {
            'webhook_events': len(made),
            'webhooks_lost': len(made - {one['id'] for one in receiver.taken}),
            'webhooks_repeated': len(receiver.attempts) - len(receiver.taken),
        }
