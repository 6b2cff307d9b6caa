# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Up to release 0.4.0, a localiser could stray during a lift ride, and needed no operator."""

import pytest
from tests.execution.rig import Rig
from tests.plane import pose
from tests.small_sites import TOWER

from muster.core.coordinator.base.effects import ClearZone
from muster.execution.skills import SkillStep


@pytest.mark.parametrize('astray_s', [1, 8])
def test_a_pose_that_returns_to_the_shaft_is_trusted_again(astray_s):
    rig = Rig(SkillStep(path=(pose(10 + 3j, level='high'),)), at=10 + 3j, world=TOWER)
    rig.senses = {'level': 'low'}
    rig.authority.clear(ClearZone('lift', 1))
    rig.executor.building.lift_open_at['lift'] = 'low'
    for rig.at, seconds in ((10 + 3j, 1), (0j, astray_s), (10.4 + 3j, 1)):
        rig.run(seconds)
        assert rig.executor.whereabouts.is_riding
    assert not rig.executor.pose_check.problem and rig.executor.pose_check.doubt is None
