# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What `muster report` reads and writes."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path
from typing import Any

import msgspec

from muster.client.exits import FailedError
from muster.core.types import ConfigurationError
from muster.dashboard.recording.floor_plan import kept_plan
from muster.dashboard.recording.folder import files_in, said_in
from muster.dashboard.recording.history import Historian
from muster.dashboard.recording.spool import SpooledHistory
from muster.dashboard.report.figures import reigns, robot_figures
from muster.dashboard.report.page import page_lines, robots_in
from muster.dashboard.report.traffic import traffic_of
from muster.invariants import History
from muster.invariants.record import RUN_STARTED, stream_history
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team
from muster.runtime.files.world_file import World
from muster.scenarios.play.summary import facts_of

EVENTS = 'events.jsonl'


@dataclass(frozen=True)
class Story:
    """What there is to report."""

    title: str
    history: History
    world: World | None
    """None: nobody knows where it was."""
    is_demo: bool = False
    """It can be judged."""

    def figures(self) -> dict[str, Any]:
        """For programs."""
        robots = robot_figures(self.history, robots_in(self.history))
        return {
            'leaders': msgspec.to_builtins(reigns(self.history)),
            'robots': msgspec.to_builtins(robots),
            'traffic': msgspec.to_builtins(traffic_of(self.history, self.world)),
        }


def read_story(run: Path, team_file: str) -> Story:
    """Of a recording, or of a folder in runs/.

    Raises
    ------
    ConfigurationError
        if there is nothing to report, or the team file is wrong.
    """
    plan = find_config(team_file, 'teams') if team_file else None
    if run.is_dir() and not files_in(run):
        history = SpooledHistory(stream_history(run / EVENTS))
        if any(record.kind == RUN_STARTED for record in history):
            facts = facts_of(history)
            return Story(facts.title, history, _world(plan or Path(facts.team_file)), is_demo=True)
        title = f'Run {run.resolve().name}'
    else:
        historian = Historian()
        history = SpooledHistory(historian.stream(said_in(run)))
        title = f'Team {historian.team or "without a leader"}'
        plan = plan or kept_plan(run)
    if not history:
        raise ConfigurationError(f'{run}: no team has said anything there')
    return Story(title, history, _world(plan) if plan is not None else None)


def write_page(story: Story, target: Path) -> None:
    """FailedError if it cannot be written."""
    try:
        with target.open('w', encoding='utf-8') as file:
            file.writelines(page_lines(story.title, story.history, story.world))
    except OSError as error:
        raise FailedError(
            f'{target}: cannot be written ({error.strerror}); choose another --out'
        ) from error


def _world(team_file: Path) -> World:
    return read_team(team_file)[1]
