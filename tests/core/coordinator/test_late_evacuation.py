# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a robot reports when it gets no nearer to its evacuation place."""

from core.coordinator.test_company import config
from muster.core.allocation.config import SkillProfile
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.execution.evacuation import Evacuation
from muster.core.ledger.ledger import Ledger
from muster.core.types import Pose2D, RobotReport
from muster.core.waits import Wait, WaitKind


def test_only_a_wait_that_lasts_is_named():
    own = config(evacuation_places=((Pose2D(0.0, 0.0),),))
    own.skills['go_to'] = SkillProfile()
    evacuation, named = Evacuation(own, Ledger(), Outbox('ann'), 1), []
    for now in range(40):
        blocker = 'bob' if now == 26 else 'cid' if now >= 30 else ''
        wait = Wait(WaitKind.FLOOR, blocker) if blocker else None
        evacuation.follow(RobotReport(pose=Pose2D(2.0, 0.0)), wait, False, now)
        named.append(evacuation.evacuee.hindrance.rpartition(' ')[2])
    assert named == [''] * 32 + ['cid'] * 8
