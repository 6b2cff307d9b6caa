# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Learners and one leader, without a network."""

from collections.abc import Callable, Sequence

from muster.core.services.learning.types.model import TeamModel, Update
from muster.extensions.learning.rules.learner import Learner
from muster.extensions.learning.rules.rounds import Aggregator


class Federation:
    def __init__(self, kinds: Sequence[str]) -> None:
        self.learners = [Learner(kind) for kind in kinds]
        self.model = TeamModel()
        self.leader = Aggregator()
        self.dropped: list[str] = []
        self.tamper: Callable[[int, Update], Update] = lambda robot, update: update

    def rounds(self, count: int = 2) -> None:
        for _ in range(count):
            for robot, learner in enumerate(self.learners):
                if (update := learner.update()) is not None:
                    flaw = self.leader.heard(str(robot), self.tamper(robot, update), 0.0, 1)
                    self.dropped += [flaw] if flaw else []
            self.model = self.leader.close_round(self.model, 0.0, 0.0) or self.model
            for learner in self.learners:
                learner.follow(self.model)

    def newcomer(self, kind: str) -> Learner:
        learner = Learner(kind)
        learner.follow(self.model)
        return learner
