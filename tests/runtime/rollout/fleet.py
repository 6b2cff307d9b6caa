# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots with real model folders, transfers and ladders, around one ledger without consensus."""

import contextlib
import itertools
import time
from collections import deque

import numpy as np
import yaml
from tests.waiting import wait_until

from muster.core.ledger import commands
from muster.core.ledger.ledger import Ledger
from muster.core.model_versions import Gates, RolloutPlan
from muster.core.transfer.messages import Fetch, Query
from muster.core.transfer.uploader import Uploader
from muster.extensions.rollout.rules.agent import RolloutAgent
from muster.extensions.rollout.rules.stages import StagePlanner
from muster.models.rollout.folder import ModelFolder
from muster.models.rollout.managed_ladder import ManagedLadder
from muster.models.rollout.package import make_package
from muster.models.rollout.supplier import ModelSupplier

QUICK = Gates(stage_s=0.2, min_calls=20)
HASTE = 8.0
"""The leader's clock runs so much faster: reports take no time to arrive here."""


def write_ladder(folder, layers, name='walk', rung=(), **fields):
    """A ladder of one dense network with these weights and biases."""
    folder.mkdir(parents=True, exist_ok=True)
    arrays = {}
    for number, (weight, bias) in enumerate(layers):
        arrays[f'weight_{number}'] = np.asarray(weight, np.float32)
        arrays[f'bias_{number}'] = np.asarray(bias, np.float32)
    np.savez(folder / 'model.npz', **arrays)
    rungs = [{'name': 'only', 'model': 'model.npz', 'in_process': True, **dict(rung)}]
    content = {'ladder': name, 'period_s': 0.02, 'deadline_s': 0.02, 'rungs': rungs, **fields}
    (folder / 'ladder.yaml').write_text(yaml.safe_dump(content))
    return folder / 'ladder.yaml'


class Robot:
    def __init__(self, name, squad, data, ladder_file):
        self.name, self.is_connected = name, True
        self.folder = ModelFolder(data, name)
        self.agent = RolloutAgent(name, squad)
        self.supplier = ModelSupplier(self.folder)
        self.ladder = ManagedLadder(ladder_file, data, name)
        self.rollouts = Ledger().rollouts
        self.statuses = ()
        self.acted_on = set()

    def ask(self, inputs):
        answer = self.ladder.ask(inputs)
        self.acted_on.add(self.ladder.version)
        return answer


class Fleet(contextlib.ExitStack):
    """`squads` names each robot's squad."""

    def __init__(self, folder, ladder_file, squads):
        super().__init__()
        self.data, self.ledger = folder / 'data', Ledger()
        self.robots, self.stages = {}, []
        self.tamper = lambda sender, message: message
        self._folder, self._planner, self._seed = folder, StagePlanner(), None
        self._numbers = itertools.count()
        for name, squad in squads.items():
            self.robots[name] = Robot(name, squad, self.data, ladder_file)
        self.callback(lambda: [one.ladder.close() for one in self.robots.values()])

    @property
    def rollout(self):
        (rollout,) = self.ledger.rollouts.by_ladder.values()
        return rollout

    def package(self, ladder_file):
        scratch = self._folder / f'package_{next(self._numbers)}'
        scratch.mkdir()
        return make_package(ladder_file, scratch)

    def start(self, package, gates=QUICK):
        self._seed = Uploader(package.available, package.read, 1e9)
        plan = RolloutPlan(
            ladder=package.ladder, version=package.version, gates=gates, bandwidth_mbit_s=8000.0
        )
        response = self._apply(commands.StartRollout(str(next(self._numbers)), plan, 0.0)).response
        assert response.accepted, response.reason
        return package.version.id

    def steer(self, action):
        ladder = self.rollout.plan.ladder
        return self._apply(commands.SteerRollout(str(next(self._numbers)), ladder, action, 0.0))

    def run_until(self, condition, work, timeout_s=60.0):
        """`work(robot)` makes one request."""

        def step():
            self.step()
            for _, robot in itertools.product(range(5), self.robots.values()):
                work(robot)

        wait_until(
            condition, lambda: [one.statuses for one in self.robots.values()], timeout_s, step=step
        )

    def is_settled(self):
        """The roll-out has ended, and all connected robots run what they should."""
        wanted = self.rollout.stable.id if self.rollout.stable else ''
        robots = [one for one in self.robots.values() if one.is_connected]
        return self.rollout.stage.is_final and all(one.ladder.version == wanted for one in robots)

    def step(self):
        now, mail, reports = time.monotonic(), deque(), []
        for robot in self.robots.values():
            if robot.is_connected:
                robot.rollouts = self.ledger.rollouts
            orders = robot.agent.orders(robot.rollouts)
            robot.statuses = robot.supplier.follow(orders, robot.is_connected, now)
            robot.agent.sensed(robot.statuses)
            if robot.is_connected:
                reports += robot.agent.reports(robot.rollouts)
                mail += ((robot.name, *one) for one in robot.supplier.tick(now))
        while mail:
            self._deliver(mail, *mail.popleft())
        for ladder, rollout in self.ledger.rollouts.by_ladder.items():
            has_robots = bool(reports)
            if has_robots and (step := self._planner.next(rollout, reports, HASTE * now)):
                self._apply(commands.AdvanceRollout(ladder, rollout.run, rollout.step, *step, 0.0))

    def _deliver(self, mail, sender, recipient, message):
        message, now = self.tamper(sender, message), time.monotonic()
        if recipient in ('', 'seed') and self._seed and isinstance(message, Query | Fetch):
            mail += (('seed', *one) for one in self._seed.heard(sender, message, now))
        for name, robot in self.robots.items():
            if recipient in ('', name) and name != sender and robot.is_connected:
                mail += ((name, *one) for one in robot.supplier.heard(sender, message, now))

    def _apply(self, command):
        applied = self.ledger.apply(commands.decode_command(commands.encode_command(command)))
        if applied.changes and self.ledger.rollouts.number:
            self.stages.append((self.rollout.stage.value, self.rollout.acting))
        return applied
