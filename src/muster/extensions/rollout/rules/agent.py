# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot's part of a roll-out: which versions it runs, and what it reports of them."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable

from muster.core.model_versions import ModelReport, Phase, Rollout, Rollouts, Stage
from muster.core.services.rollout.types.orders import LadderStatus, Mode, ModelOrder

MAX_REASON_LENGTH = 300


class RolloutAgent:
    """Adds the gates that only the coordinator sees: falls and failed tasks."""

    def __init__(self, robot: str, squad: str) -> None:
        self._robot = robot
        self._squad = squad
        self._statuses: dict[str, LadderStatus] = {}
        self._has_fallen = False
        self._counts: Counter[tuple[str, int, int, str]] = Counter()
        self._failures: dict[str, tuple[int, str]] = {}
        """By ladder: the run that has failed here, and why."""

    def sensed(self, statuses: Iterable[LadderStatus]) -> None:
        """All ladders that the robot runs at present."""
        self._statuses = {one.ladder: one for one in statuses}

    def body_sensed(self, has_fallen: bool, rollouts: Rollouts) -> None:
        if has_fallen and not self._has_fallen:
            self._count('falls', rollouts)
        self._has_fallen = has_fallen

    def task_failed(self, rollouts: Rollouts) -> None:
        self._count('failed tasks', rollouts)

    def orders(self, rollouts: Rollouts) -> tuple[ModelOrder, ...]:
        """One for each ladder that was ever rolled out."""
        return tuple(map(self._order, rollouts.by_ladder.values()))

    def reports(self, rollouts: Rollouts) -> tuple[ModelReport, ...]:
        """Of the roll-outs under way whose ladder this robot runs."""
        running = (one for one in rollouts.by_ladder.values() if not one.stage.is_final)
        return tuple(self._report(one) for one in running if one.plan.ladder in self._statuses)

    def _order(self, rollout: Rollout) -> ModelOrder:
        plan = rollout.plan
        is_on_trial = not rollout.stage.is_final and not self._failure(rollout)
        mode: Mode = 'load' if rollout.stage is Stage.TRANSFER else 'shadow'
        return ModelOrder(
            ladder=plan.ladder,
            stable=rollout.stable,
            candidate=plan.version if is_on_trial else None,
            kept=rollout.previous if rollout.stage is Stage.ALL else rollout.older,
            mode='act' if self._robot in rollout.acting else mode,
            run=rollout.run,
            step=rollout.step,
            gates=plan.gates,
            bandwidth_mbit_s=plan.bandwidth_mbit_s,
        )

    def _report(self, rollout: Rollout) -> ModelReport:
        status = self._statuses[rollout.plan.ladder]
        step, phase, reason = status.step, status.phase or Phase.FETCHING, status.reason
        if failure := self._failure(rollout):
            phase, reason = Phase.FAILED, failure
        elif status.run != rollout.run:
            step, phase, reason = rollout.step, Phase.FETCHING, ''
        who = status.ladder, self._robot, self._squad
        return ModelReport(*who, rollout.run, step, phase, reason[:MAX_REASON_LENGTH])

    def _failure(self, rollout: Rollout) -> str:
        run, reason = self._failures.get(rollout.plan.ladder, (0, ''))
        return reason if run == rollout.run else ''

    def _count(self, gate: str, rollouts: Rollouts) -> None:
        for ladder, rollout in rollouts.by_ladder.items():
            status, plan = self._statuses.get(ladder), rollout.plan
            is_acting = status is not None and status.version == plan.version.id
            if rollout.stage.is_final or not is_acting:
                continue
            key = ladder, rollout.run, rollout.step, gate
            self._counts[key] += 1
            most = plan.gates.max_falls if gate == 'falls' else plan.gates.max_failed_tasks
            if self._counts[key] > most:
                reason = f'{gate}: {self._counts[key]} on the new version, above {most}'
                self._failures[ladder] = rollout.run, reason
