# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The scenarios that ship with muster, from their files."""

from __future__ import annotations

from muster.runtime.files.scenario_file import read_scenario
from muster.runtime.files.share import share_folder


def describe_scenarios() -> str:
    """A table: each scenario, what happens in it, and what is broken."""
    lines = ['| scenario | what happens | robots | failures |', '|---|---|---|---|']
    for path in sorted((share_folder() / 'config' / 'scenarios').glob('*.yaml')):
        stage = read_scenario(path)
        failures = dict.fromkeys(f'`{fault.failure}`' for fault in stage.scenario.faults)
        lines.append(
            f'| `{path.stem}` | {stage.scenario.title} | {len(stage.team.robots)} '
            f'| {", ".join(failures)} |'
        )
    return '\n'.join(lines)
