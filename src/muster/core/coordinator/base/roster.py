# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Who belongs to the group, and what each robot has: the one place to ask.

The ledger knows. A group begins with the robots of its configuration; its first leader writes them
into the ledger, and from then on the ledger alone decides, whatever the configurations say.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.ledger.features import OF_WITNESSES, common
from muster.core.ledger.ledger import Ledger
from muster.core.types import RobotId, RobotProfile


class Roster(Mapping[RobotId, RobotProfile]):
    """What each robot of the group has when nothing is wrong with it, in the order of joining.

    Always as the ledger is now, also for those who keep it.
    """

    def __init__(self, config: CoordinatorConfig, ledger: Ledger) -> None:
        self._founders = config.founders
        self._ledger = ledger

    def __getitem__(self, robot: RobotId) -> RobotProfile:
        return (self._ledger.members or self._founders)[robot]

    def __iter__(self) -> Iterator[RobotId]:
        return iter(self._ledger.members or self._founders)

    def __len__(self) -> int:
        return len(self._present())

    def __contains__(self, robot: object) -> bool:
        return robot in (self._ledger.members or self._founders)

    def staying(self) -> dict[RobotId, RobotProfile]:
        """Those that do not leave."""
        leaving = self._ledger.leaving
        return {robot: has for robot, has in self._present().items() if robot not in leaving}

    def workers(self) -> dict[RobotId, RobotProfile]:
        """Those that do not leave, and have a body."""
        return {robot: has for robot, has in self.staying().items() if not has.is_witness}

    def common_features(self) -> int:
        """The ledger features that all members have, present or not. A witness that has never
        been started does not keep the robots from reserving floor."""
        ledger = self._ledger
        return ledger.enabled | common(
            ledger.features.get(robot) or (OF_WITNESSES if has.is_witness else 0)
            for robot, has in self._present().items()
        )

    def _present(self) -> Mapping[RobotId, RobotProfile]:
        return self._ledger.members or self._founders
