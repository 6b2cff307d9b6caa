# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The team file and its world beside a recording: so it has its map wherever it is opened."""

from __future__ import annotations

import shutil
from pathlib import Path

import yaml

from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team

TEAM_FILE = 'team.yaml'
WORLD_FILE = 'recorded_world.yaml'


def keep_plan(team_file: Path, folder: Path) -> None:
    """Copy both files into the folder of a recording.

    Raises
    ------
    ConfigurationError
        if there is a mistake in one of them.
    """
    team, _ = read_team(team_file)
    shutil.copyfile(
        find_config(team.world, 'worlds', beside=team_file.parent), folder / WORLD_FILE
    )
    content = yaml.safe_load(team_file.read_text(encoding='utf-8')) | {'world': WORLD_FILE}
    (folder / TEAM_FILE).write_text(yaml.safe_dump(content, sort_keys=False), encoding='utf-8')


def kept_plan(recording: Path) -> Path | None:
    """The team file of a recording, or of one of its files; None when it has none."""
    folder = recording if recording.is_dir() else recording.parent
    path = folder / TEAM_FILE
    return path if path.is_file() else None
