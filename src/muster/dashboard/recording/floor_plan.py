# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The team file and its world beside a recording: so it has its map wherever it is opened."""

from __future__ import annotations

import shutil
from pathlib import Path
from typing import Any

import yaml

from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team
from muster.runtime.files.text_file import decode, read_bytes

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
    # Nodes keep every scalar as it was typed, which loading and dumping would not.
    document: Any = yaml.compose(decode(read_bytes(team_file), str(team_file)), yaml.SafeLoader)
    document.value = [pair for pair in document.value if pair[0].value != 'world']
    document.value.append((_text_node('world'), _text_node(WORLD_FILE)))
    (folder / TEAM_FILE).write_text(yaml.serialize(document, allow_unicode=True), encoding='utf-8')


def _text_node(text: str) -> yaml.ScalarNode:
    return yaml.ScalarNode('tag:yaml.org,2002:str', text)


def kept_plan(recording: Path) -> Path | None:
    """The team file of a recording, or of one of its files; None when it has none."""
    folder = recording if recording.is_dir() else recording.parent
    path = folder / TEAM_FILE
    return path if path.is_file() else None
