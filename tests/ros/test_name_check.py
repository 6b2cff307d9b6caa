# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A simulation does not start beside a body that has the name of one of its robots."""

from __future__ import annotations

from pathlib import Path

import click
import pytest
from lone_body import Body
from wire import Wire

from muster.cli.main import cli
from muster.core.types import Pose2D
from muster.scenarios.runs import name_check

pytestmark = [pytest.mark.ros]


def test_muster_up_starts_nothing_beside_a_body_of_the_same_name(
    wire: Wire, team_file: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv('XDG_RUNTIME_DIR', str(tmp_path))
    monkeypatch.setattr(name_check, 'LISTEN_S', 60.0)
    body = Body(wire.node, 'r2', Pose2D(0.0, 0.0))
    runs = tmp_path / 'runs'
    with pytest.raises(click.ClickException, match='already has a body or robot named r2'):
        cli.main(['up', str(team_file), '--runs', str(runs)], standalone_mode=False)
    assert not list(runs.iterdir()) and not body.commands
