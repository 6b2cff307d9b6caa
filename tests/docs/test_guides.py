# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The commands of each guide succeed in their order, and print what the guide shows."""

from __future__ import annotations

from pathlib import Path

import pytest

from .pages import FOLLOWED, relative
from .reader import follow, missing_lines


@pytest.mark.slow
@pytest.mark.background
@pytest.mark.parametrize('page', FOLLOWED, ids=relative)
def test_a_guide_goes_as_it_says(page: Path, tmp_path: Path) -> None:
    results = list(follow(page, tmp_path))
    assert any(shown for _, shown, _ in results)
    for line, shown, printed in results:
        assert not missing_lines(shown, printed), f'{line} printed:\n{printed}'


def test_another_robot_may_win_but_the_result_must_be_the_same() -> None:
    shown = 'task_0001  done  g1_1  12.5 s (request ...)'
    assert not missing_lines(shown, 'task_0001 done g1_3 9.0 s (request a1)')
    assert missing_lines(shown, 'task_0001 failed g1_1 12.5 s (request a1)') == [shown]
