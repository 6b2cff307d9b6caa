# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Rolls out good and bad versions under faults, and checks I13: at most one robot ever acts on a
version that fails a gate, and in the end all robots run the team's version."""

from __future__ import annotations

import hashlib
import itertools
import math
from collections import defaultdict

from muster.core.ledger.ledger import Ledger
from muster.core.model_versions import (
    LADDER_FILE,
    Gates,
    ModelFile,
    Phase,
    RolloutAction,
    RolloutPlan,
    Stage,
)
from muster.core.services.interface import find
from muster.core.services.rollout.types.orders import LadderStatus, ModelOrder
from muster.core.services.rollout.types.plans import version_of
from muster.core.types import Request, RobotId, StartRollout, SteerRollout
from muster.extensions.rollout.rules.hooks import RolloutMember
from muster.extensions.rollout.rules.stages import SILENCE_S
from muster.simulation.operators.workload import Operators
from muster.simulation.referees.judge import Judge
from muster.simulation.robot import SimulatedRobot, Surroundings

LADDER = 'grasp'
GATES = Gates(stage_s=2.0)
LOOK_S = 0.5
FAILS_IN = (None, None, 'shadow', 'act')
"""The mode in which a version fails; drawn for each."""


class ReleaseManager(Judge):
    """Starts one roll-out after the other, as long as the operators ask for work."""

    def __init__(self, shared: Surroundings, operators: Operators) -> None:
        self._shared, self._operators, self._rng = shared, operators, shared.stream('roll-outs')
        self._ids = (f'release_{number:03d}' for number in itertools.count())
        self._open_request = ''
        self._fails_in: dict[str, str | None] = {}
        self._acted: defaultdict[str, set[RobotId]] = defaultdict(set)
        self._models = {x: _Model(shared.robots[x], self._fails_in) for x in operators.founders}
        shared.agenda.at(self._rng.uniform(0.5, 3.0), self._look)

    @property
    def is_finished(self) -> bool:
        """No roll-out is under way, and every member runs the team's version."""
        rollout = self._shared.newest().rollouts.by_ladder.get(LADDER)
        if rollout is None:
            return True
        wanted = rollout.stable.id if rollout.stable else ''
        members = (one for one in self._models.values() if one.robot.takes_part)
        return rollout.stage.is_final and all(one.version == wanted for one in members)

    def review(self, ledger: Ledger, is_final: bool) -> None:
        if is_final and not self.is_finished:
            runs = {name: one.version for name, one in self._models.items()}
            text = f'the robots run {runs} after {self._shared.newest().rollouts}'
            self._shared.referee.fail('I13', text)

    def _look(self) -> None:
        agenda = self._shared.agenda
        for name, model in self._models.items():
            model.tick(agenda.now)
            if self._fails_in.get(model.version):
                (acted := self._acted[model.version]).add(name)
                self._shared.bites['bad versions acted on'] += 1
                if len(acted) > 1:
                    self._shared.referee.fail('I13', f'{sorted(acted)} act on a bad version')
        ledger = self._shared.newest()
        if not self._open_request or ledger.answer_to(self._open_request) is not None:
            self._open_request = ''
            if (request := self._decide(ledger, agenda.now < self._operators.until_s)) is not None:
                self._open_request = request.request_id
                self._operators.ask(request)
        agenda.after(LOOK_S, self._look)

    def _decide(self, ledger: Ledger, may_begin: bool) -> Request | None:
        rollout, chance = ledger.rollouts.by_ladder.get(LADDER), self._rng.random()
        if rollout is not None and not rollout.stage.is_final:
            if chance < (0.3 if rollout.is_paused else 0.02 * may_begin):
                action: RolloutAction = 'resume' if rollout.is_paused else 'pause'
                return SteerRollout(next(self._ids), LADDER, action)
            return None
        if not may_begin or chance > 0.5:
            return None
        if rollout is not None:
            self._shared.bites[f'roll-outs that ended: {rollout.stage.value}'] += 1
            if (rollout.stage is Stage.ALL or rollout.can_go_further) and chance < 0.15:
                return SteerRollout(next(self._ids), LADDER, 'rollback')
        request_id = next(self._ids)
        digest = hashlib.sha256(request_id.encode()).hexdigest()
        version = version_of([ModelFile(LADDER_FILE, 1, digest, digest)])
        self._fails_in[version.id] = self._rng.choice(FAILS_IN)
        return StartRollout(request_id, RolloutPlan(ladder=LADDER, version=version, gates=GATES))


class _Model:
    """Stands in for `runtime.rollout` on one robot. It outlives the robot's process."""

    def __init__(self, robot: SimulatedRobot, fails_in: dict[str, str | None]) -> None:
        self.robot = robot
        self.version = ''
        """That it acts on."""
        self._fails_in = fails_in
        self._order = ModelOrder(ladder=LADDER)
        self._since = self._confirmed_at = -math.inf
        self._failed_run = 0

    def tick(self, now: float) -> None:
        coordinator = self.robot.coordinator
        if coordinator is not None and not self.robot.is_stalled:
            is_current = coordinator.has_lease(self.robot.now().steady)
            self._confirmed_at = now if is_current else self._confirmed_at
            rollout = find(coordinator.services, RolloutMember)
            for order in rollout.orders if rollout is not None else ():
                if order != self._order and order.replaces(self._order, is_current):
                    self._order, self._since = order, now
        order, phase = self._order, None
        self.version = order.stable.id if order.stable else ''
        if order.candidate is not None and self._failed_run != order.run:
            is_confirmed = now - self._confirmed_at < SILENCE_S
            has_passed = is_confirmed and now - self._since >= order.gates.stage_s
            phase = Phase.PASSED if has_passed else Phase.TRYING
            phase = Phase.READY if order.mode == 'load' else phase
            if order.mode == 'act' and is_confirmed:
                self.version = order.candidate.id
            if order.mode == self._fails_in[order.candidate.id] and now - self._since >= 1.0:
                self._failed_run = order.run
        if order.run and self._failed_run == order.run:
            phase = Phase.FAILED
        status = LadderStatus(
            ladder=LADDER, version=self.version, run=order.run, step=order.step, phase=phase
        )
        self.robot.sense_models((status,))
