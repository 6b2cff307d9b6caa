# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Real teams with their servers."""

import pytest

from .served_team import ServedTeam


@pytest.fixture
def serve(tmp_path, domain, domain_id):
    """Makes a team in the test's domain, to be entered by the test."""
    return lambda *arguments, **options: ServedTeam(tmp_path, domain_id, *arguments, **options)
