# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A pytest plugin. Put `pytest_plugins = ['muster.testing.fixtures']` into `conftest.py`."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterator
from typing import Any

import pytest

from muster.testing.team import VirtualTeam


@pytest.fixture
def virtual_team(request: pytest.FixtureRequest) -> Iterator[Callable[..., VirtualTeam]]:
    """Starts teams with the arguments of `VirtualTeam`, and checks them after the test."""
    with contextlib.ExitStack() as stack:

        def start(*args: Any, **options: Any) -> VirtualTeam:
            team = VirtualTeam(*args, **options)
            # pytest shows this section only if the test fails.
            request.node.add_report_section('call', 'muster', f'This run repeats with {team!r}')
            return stack.enter_context(team)

        yield start
