# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks a world before a simulated run begins."""

from __future__ import annotations

import os
from collections.abc import Iterable
from typing import TYPE_CHECKING

from muster.dashboard.output import echo
from muster.runtime.processes.gazebo import require_python
from muster.runtime.simulators import GAZEBO, require

if TYPE_CHECKING:
    from muster.runtime.files.scenario_file import Fault, Stage
    from muster.runtime.files.team_file import Team
    from muster.runtime.files.world_file import World


def check_stage(stage: Stage) -> None:
    """Check a scenario's world, and warn of the work that its team could not do."""
    from muster.runtime.files.yaml_file import with_lines
    from muster.scenarios.runs.work_checks import scenario_flaws

    check_before_run(stage.team, stage.world)
    for line in with_lines(stage.scenario_file, scenario_flaws(stage)):
        echo(f'muster: warning: {line}', err=True)


def check_before_run(team: Team, world: World) -> None:
    """Refuse a world that a simulated run cannot use, and warn of its lesser errors."""
    from muster.sites.checking import require_runnable

    for line in require_runnable(world, team.world):
        echo(f'muster: warning: {line}', err=True)


def check_simulator(simulator: str, faults: Iterable[Fault] = ()) -> None:
    """Refuse a simulator that lacks one of these failures, or is not installed."""
    require(simulator, *(fault.failure for fault in faults))
    if simulator == GAZEBO:
        require_python(os.environ)
