# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One team for all scenarios: starting eleven programs takes longer than most of them."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from .hosts import reason_to_skip
from .team import HostedTeam


class Stage:
    """Keeps a team from one scenario to the next, as long as each leaves it whole."""

    def __init__(self, folders: pytest.TempPathFactory) -> None:
        self._folders = folders
        self._team: HostedTeam | None = None

    def team(self) -> HostedTeam:
        if self._team is not None and not self._team.is_judged:
            self.clear()
        if self._team is None:
            self._team = HostedTeam(self._folders.mktemp('hosted')).__enter__()
        self._team.is_judged = False
        return self._team

    def clear(self) -> None:
        if self._team is not None:
            self._team.__exit__(None, None, None)
            self._team = None


@pytest.fixture(scope='package')
def stage(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stage]:
    reason = reason_to_skip()
    if reason:
        pytest.skip(reason)
    stage = Stage(tmp_path_factory)
    yield stage
    stage.clear()


@pytest.fixture
def team(stage: Stage) -> HostedTeam:
    """Five robots that are ready; a scenario that does not end with `judge` costs the next one a
    new team."""
    return stage.team()


def pytest_collection_modifyitems(items):
    """Start the shared team after the tests that have their own, so that no two run at once."""
    places = [index for index, item in enumerate(items) if item.get_closest_marker('network')]
    ordered = sorted(
        (items[index] for index in places), key=lambda one: 'stage' in one.fixturenames
    )
    for index, item in zip(places, ordered, strict=True):
        items[index] = item
