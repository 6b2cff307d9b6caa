# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A small site with robots and vehicles, for tests in the deterministic simulation.

nw ---- n ---- ne        The places are 6 m apart, on open floor.
|       |       |        The robots start south of `s`, and do not sense anything.
sw ---- s ---- se
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import partial
from typing import Any

from muster.core.ledger.task import Task
from muster.core.types import Request, Stop, Submit, TaskSpec
from muster.extensions.vehicles.simulation.fleet import VehicleSetup
from muster.runtime.configure import coordinator_config, upper_groups
from muster.runtime.files.team_file import Team
from muster.runtime.files.world_file import World
from muster.selftest.teams.run import REAL_SKILLS
from muster.simulation.faults import Fault
from muster.simulation.given_team import GivenTeam
from muster.simulation.simulated_run import SimulatedRun

YARD = World.model_validate(
    {
        'name': 'yard',
        'bounds': (-4, -6, 16, 10),
        'places': {
            row + column: {'x': x, 'y': y}
            for row, y in (('s', 0), ('n', 6))
            for column, x in (('w', 0), ('', 6), ('e', 12))
        },
        'lanes': [
            *(('sw', 's'), ('s', 'se'), ('nw', 'n'), ('n', 'ne')),
            *(('sw', 'nw'), ('s', 'n'), ('se', 'ne')),
        ],
    }
)


class Yard(SimulatedRun):
    """Robots `robot_1` and so on, and by default one vehicle, `cart`, at `nw`.

    Parameters
    ----------
    vehicles : the fields of each one's entry in the team file.
    """

    SKILLS = REAL_SKILLS

    def __init__(
        self,
        vehicles: Mapping[str, Mapping[str, Any]] | None = None,
        faults: Sequence[Fault] = (),
        seconds: float = 120.0,
        seed: int = 1,
        robots: int = 3,
        setups: Mapping[str, VehicleSetup] | None = None,
        world: World = YARD,
        team_fields: Mapping[str, Any] | None = None,
        has_neighbours: bool = False,
        squads: int = 1,
    ) -> None:
        entries = [
            {'name': name, 'manufacturer': 'acme', 'serial_number': name, **fields}
            for name, fields in (vehicles or {'cart': {'home': 'nw'}}).items()
        ]
        team = Team.model_validate(
            {
                'team': 'mixed',
                'world': world.name,
                'robots': [
                    {
                        'name': f'robot_{n + 1}',
                        'start': (2 + 2 * n, -3, 0),
                        'squad': f'squad_{n % squads}' * (squads > 1),
                    }
                    for n in range(robots)
                ],
                'skills': {kind: {} for kind in ('go_to', 'inspect', 'pick', 'drop', 'charge')},
                'vda5050': {'broker': {'host': 'localhost'}, 'vehicles': entries},
                **(team_fields or {}),
            }
        )
        given = GivenTeam(
            {name: coordinator_config(team, world, name) for name in team.member_names},
            upper_groups(team),
            {one.name: team.start_pose(one.name) for one in team.robots},
            world=world,
            skills=self.SKILLS,
            has_neighbours=has_neighbours,
            vehicles=setups or {},
            vda5050=team.vda5050,
        )
        super().__init__(given, seed, seconds, faults)
        assert self.fleet is not None
        self.vehicles, self.broker = self.fleet.vehicles, self.fleet.broker

    def ask(self, at: float, request: Request) -> None:
        self.agenda.at(at, partial(self.operators.ask, request))

    def submit(self, at: float, name: str, kind: str, *places: str, **fields: Any) -> None:
        """Have a task submitted; `task(name)` finds it later."""
        stops = tuple(Stop(place=place) for place in places)
        self.ask(at, Submit(name, TaskSpec(kind=kind, stops=stops, **fields)))

    def task(self, name: str) -> Task:
        answer = self.operators.answers[name]
        assert answer.accepted, answer.reason
        return self.ledger.tasks[answer.task_id]
