# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The walk out of a lift does not replace the end of a skill."""

from muster.core.types import Outcome
from muster.execution.skills import SkillStep

from .body import view
from .test_lifts import CABIN, lift


def test_a_skill_may_end_in_a_lift_that_its_body_has_to_leave():
    access, body = lift('low', is_out=True), view(CABIN, level='low')
    ended = SkillStep(outcome=Outcome.SUCCEEDED)
    assert access.lead_out(SkillStep(), body) != SkillStep()
    assert access.lead_out(ended, body) == ended
