# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Real coordinators in virtual time, whose team file states twice the speed that bodies have."""

from __future__ import annotations

import random
from collections import Counter
from collections.abc import Callable
from dataclasses import replace
from functools import partial
from pathlib import Path

import msgspec
import yaml
from traffic.floors import hall

from muster.core.coordinator.base.effects import Send
from muster.core.coordinator.base.wire import decode_message, unpack
from muster.core.membership.units import LearningGrant, LearningReport
from muster.core.raft.messages import Append
from muster.core.services.learning.types.model import Update
from muster.core.types import Response, SteerLearning, Stop, Submit, TaskSpec
from muster.runtime.configure import coordinator_config, upper_groups
from muster.runtime.files.team_file import read_team
from muster.simulation.given_team import GivenTeam
from muster.simulation.simulated_run import SimulatedRun

SPEED = 1.0
"""[m/s] of the bodies."""


class LearningTeam:
    def __init__(
        self,
        folder: Path,
        robots: int = 3,
        squads: int = 1,
        learning: bool = True,
        seed: int = 0,
        stated: float = 2 * SPEED,
        old: str = '',
        columns: int = 5,
        **more: object,
    ) -> None:
        world = hall(columns, 3)
        entries = [
            {
                'name': f'r{n}',
                'start': [2 * (n % columns), 2 * (n // columns), 0],
                'squad': f's{n % squads}',
            }
            for n in range(robots)
        ]
        contents = {'team': 't', 'world': 'w.yaml', 'robots': entries}
        contents |= {} if learning else {'learning': False}
        contents |= {'skills': {'go_to': {}}, 'motion': {'speed': SPEED}, **more}
        (folder / 'w.yaml').write_text(yaml.safe_dump(world))
        (folder / 't.yaml').write_text(yaml.safe_dump(contents))
        team, site = read_team(folder / 't.yaml')
        configs = {one.name: coordinator_config(team, site, one.name) for one in team.robots}
        poses = {name: team.start_pose(name) for name in configs}
        self.run = run = SimulatedRun(GivenTeam(configs, upper_groups(team), poses), seed, 1e9)
        self.places, self.rng, self.asked = sorted(world['places']), random.Random(seed), 0
        for robot in run.robots.values():
            robot.config = replace(robot.config, motion=replace(robot.config.motion, speed=stated))
            if robot.name == old:
                robot.config = replace(robot.config, learning=False)
            run.agenda.at(0.0, robot.boot)
            run.agenda.at(0.1, robot.body.sense)
        self.wait(5.0)

    def wait(self, seconds: float) -> None:
        self.run.agenda.run(self.run.agenda.now + seconds)

    def submit(self, place: str = '', **more: object) -> str:
        """Returns the id of the request."""
        self.asked += 1
        stops = (Stop(place=place or self.rng.choice(self.places)),)
        self.run.operators.ask(
            Submit(f'q{self.asked}', TaskSpec(kind='go_to', stops=stops, **more))
        )
        return f'q{self.asked}'

    def work(self, seconds: float) -> None:
        """Every robot is sent somewhere every ten seconds."""
        for _ in range(round(seconds / 10)):
            for name in self.run.robots:
                self.submit(robot=name)
            self.wait(10.0)

    def learning_traffic(self, seconds: float) -> list[float]:
        """[B/s] that each robot sends and receives during so much work: updates, and models in
        grants and log entries, before compression. Call it once."""
        total: Counter[str] = Counter()
        for robot in self.run.robots.values():
            robot._send = partial(_count, total, robot.name, robot._send)
        number = self.run.ledger.learned.number
        self.work(seconds)
        if self.run.ledger.learned.number == number:
            raise RuntimeError('the team has learned nothing, so its traffic says nothing')
        return [total[name] / seconds for name in self.run.robots]

    def answer(self, request_id: str) -> Response:
        deadline = self.run.agenda.now + 20.0
        while request_id not in self.run.operators.answers:
            assert self.run.agenda.now < deadline
            self.wait(0.25)
        return self.run.operators.answers[request_id]

    def steer(self, action: str) -> Response:
        self.asked += 1
        self.run.operators.ask(SteerLearning(f'q{self.asked}', action))
        return self.answer(f'q{self.asked}')

    def speeds(self) -> list[float]:
        """[m/s] that each running robot plans with."""
        up = (one.coordinator for one in self.run.robots.values() if one.coordinator)
        return [one.config.own_motion.at(one.report.pace).speed for one in up]


def _count(total: Counter[str], sender: str, send: Callable[[Send], None], effect: Send) -> None:
    for kind, payload in unpack(effect.kind, effect.payload):
        match message := decode_message(kind, payload):
            case Update():
                parts = [message]
            case LearningReport(update=part) | LearningGrant(learned=part):
                parts = [part]
            case Append(entries=entries):
                parts = [one for one in entries if b'set_model' in one.data[:32]]
            case _:
                continue
        size = sum(len(msgspec.msgpack.encode(one)) for one in parts)
        total.update({sender: size, effect.recipient: size})
    send(effect)
