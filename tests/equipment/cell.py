# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A team in virtual time with one reported station, and links that a test steps."""

import asyncio
import contextlib

import yaml

from muster.client import AsyncClient
from muster.core.types import MusterError
from muster.extensions.equipment.link import StationLink
from muster.testing import VirtualTeam

VALID_S, TIMEOUT_S = 6.0, 20.0


def write_team(folder, equipment=None, squads=1):
    places = {'press': {'x': 0, 'y': 0}, 'aisle': {'x': 6, 'y': 0}}
    robots = [
        {'name': f'r{n}', 'start': [1.5 * n, 1.5, 0], 'squad': f's{n % squads}'}
        for n in range(1, 3 + squads)
    ]
    team = {'team': 'cell', 'world': './world.yaml', 'robots': robots, 'skills': {'go_to': {}}}
    team['stations'] = {'press': {'reported': True}}
    world = {'name': 'cell', 'bounds': [-3, -3, 9, 4], 'places': places, 'lanes': [[*places]]}
    files = {'team': team, 'world': world}
    if equipment:
        team['equipment'], files['equipment'] = 'equipment.yaml', equipment
    for name, content in files.items():
        text = content if isinstance(content, str) else yaml.safe_dump(content, sort_keys=False)
        (folder / f'{name}.yaml').write_text(text)
    return folder / 'team.yaml'


class Cell(contextlib.ExitStack):
    def __init__(self, folder, squads=1):
        super().__init__()
        self.team = self.enter_context(VirtualTeam(write_team(folder, squads=squads)))
        self.call = self.enter_context(
            contextlib.closing(asyncio.new_event_loop())
        ).run_until_complete
        self.client = self.open(AsyncClient(transport=self.team.transport()))
        self.links, self.errors = {}, []
        self.team.run_until(self.team.client.stations)

    def open(self, manager):
        self.callback(lambda: self.call(manager.__aexit__(None, None, None)))
        return self.call(manager.__aenter__())

    def link(self, name, device, rank=0.0):
        self.links[name] = StationLink(
            self.client, device, name=name, rank=rank, valid_s=VALID_S, timeout_s=TIMEOUT_S
        )

    @property
    def station(self):
        return self.team.client.stations()[0]

    def order(self, command, **parameters):
        step = {'kind': 'command', 'station': 'press', 'command': command}
        return self.team.client.submit_mission([step | {'parameters': parameters}], retries=0).id

    def turn(self):
        """All links act on the same view, as if at the same moment."""
        station = self.station
        for link in tuple(self.links.values()):
            try:
                self.call(link.step(station))
            except MusterError as error:
                self.errors.append(error)
        self.team.run(0.5)

    def run(self, seconds):
        end = self.team.now + seconds
        self.until(lambda: self.team.now >= end)

    def until(self, condition):
        deadline = self.team.now + 90
        while not condition():
            assert self.team.now < deadline, (self.station, self.errors[-3:])
            self.turn()

    def until_command(self, state):
        self.until(lambda: (command := self.station.command) and command.state == state)

    def end_of(self, task_id):
        self.until(lambda: self.team.client.task(task_id).state.is_final)
        return self.team.client.task(task_id)
