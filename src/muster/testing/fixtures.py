# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A pytest plugin. Put `pytest_plugins = ['muster.testing.fixtures']` into `conftest.py`."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterator

import pytest

from muster.testing.team import VirtualTeam


@pytest.fixture
def virtual_team() -> Iterator[Callable[..., VirtualTeam]]:
    """Starts teams with the arguments of `VirtualTeam`, and checks them after the test."""
    with contextlib.ExitStack() as stack:
        yield lambda *args, **options: stack.enter_context(VirtualTeam(*args, **options))
