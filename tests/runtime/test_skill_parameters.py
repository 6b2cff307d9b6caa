# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Skills' declarations of their parameters, as the dashboard finds them."""

from __future__ import annotations

from pathlib import Path

import pytest

from muster.core.types import ConfigurationError, TaskSpec
from muster.execution.skill_parameters import Parameter, declared_parameters, final_yaw
from muster.runtime.files.team_file import SkillEntry

SKILLS = """
from muster.execution.skill_parameters import Parameter
class Wave:
    PARAMETERS = (Parameter('times', type='integer'),)
class Silent: ...
class Odd:
    PARAMETERS = {'times': 3}
"""
ENTRY_POINTS = """
[muster.skills]
wave = own_forms:Wave
silent = own_forms:Silent
odd = own_forms:Odd
broken = a_driver_that_is_not_here:Skill
"""


def test_a_users_skill_declares_its_own_and_others_are_left_out(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / 'own_forms.py').write_text(SKILLS)
    info = tmp_path / 'own_forms-1.0.dist-info'
    info.mkdir()
    (info / 'METADATA').write_text('Name: own-forms\nVersion: 1.0\n')
    (info / 'entry_points.txt').write_text(ENTRY_POINTS)
    monkeypatch.syspath_prepend(tmp_path)
    kinds = ('wave', 'silent', 'odd', 'broken', 'absent', 'hold')
    found = declared_parameters(dict.fromkeys(kinds, SkillEntry()))
    assert found == {'wave': (Parameter('times', type='integer'),), 'hold': ()}


def test_only_go_to_takes_its_heading_from_yaw() -> None:
    assert final_yaw(TaskSpec(kind='go_to', parameters='{"yaw": 0}')) == 0.0
    assert final_yaw(TaskSpec(kind='go_to')) is None
    assert final_yaw(TaskSpec(kind='listen', parameters='{"yaw": "left"}')) is None
    for wrong in ('"left"', 'NaN', 'true'):
        with pytest.raises(ConfigurationError, match='radians'):
            final_yaw(TaskSpec(kind='go_to', parameters=f'{{"yaw": {wrong}}}'))
