# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""When the coordinator gives its skill server up."""

from unittest.mock import MagicMock

import pytest

from muster.core.coordinator.base.effects import StartTask
from muster.core.types import TaskSpec
from muster.ros.coordinator import skill_client
from muster.ros.coordinator.skill_client import SILENCE_S, SkillClient, SkillServerSilentError


@pytest.mark.parametrize('frozen_s', [0.0, 12.6, 600.0])
def test_silence_counts_only_while_the_process_runs(monkeypatch, frozen_s):
    clock = MagicMock(return_value=0.0)
    monkeypatch.setattr(skill_client, 'steady_now', clock)
    monkeypatch.setattr(skill_client, 'ActionClient', MagicMock())
    client = SkillClient(MagicMock(), MagicMock(), MagicMock())

    def run(seconds):
        for _ in range(round(10 * seconds)):
            clock.return_value += 0.1
            client.tick()

    client.start(StartTask('task', 1, TaskSpec(kind='go_to')))
    run(1.0)
    clock.return_value += frozen_s
    run(SILENCE_S - 2.5)
    with pytest.raises(SkillServerSilentError):
        run(2.0)
