# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A world file in the editor: its text, its world, and what `muster check` finds in it."""

from __future__ import annotations

import contextlib
import tempfile
import warnings
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from pydantic import ValidationError

from muster.core.types import ConfigurationError
from muster.dashboard.editor.edits import Edit, edited
from muster.dashboard.editor.findings import located
from muster.dashboard.editor.rewriting import rewritten
from muster.runtime.files.model_messages import mistakes_of
from muster.runtime.files.text_file import InputWarning, decode
from muster.runtime.files.world_file import World, read_stored_world
from muster.runtime.files.yaml_document import dotted
from muster.sites.checking import check_file
from muster.sites.writing import world_text

LAYOUT_LOST = 'The file was written anew, without its comments and anchors.'


@dataclass(frozen=True)
class Draft:
    """A valid world file."""

    text: str
    world: World
    findings: list[dict[str, Any]]
    notes: list[str]
    """What the last edit did besides what was asked for."""


def draft_of(source: str | bytes, edit: Edit | None = None) -> Draft:
    """Read a world file, and edit it. Warning filters are global, so run one call at a time.

    Raises
    ------
    ConfigurationError
        the text is no valid world file, or would not be one after the edit.
    """
    with warnings.catch_warnings(record=True) as caught:
        warnings.simplefilter('always', InputWarning)
        text = source if isinstance(source, str) else decode(source, 'The file')
    notes = [str(one.message) for one in caught if one.category is InputWarning]
    with tempfile.TemporaryDirectory() as folder, warnings.catch_warnings():
        warnings.simplefilter('ignore', InputWarning)  # `check_file` reports them
        path = Path(folder) / 'site.yaml'
        world = _read(path, text)
        if edit is not None:
            fields, gone = edited(world, edit)
            notes += [f'Also deleted: {", ".join(gone)}.'] if gone else []
            old, world = world, _validated(fields)
            text, is_equal = rewritten(text, old, world), False
            with contextlib.suppress(ConfigurationError):
                is_equal = _read(path, text) == world
            if not is_equal:
                text = world_text(world)
                world = _read(path, text)
                notes.append(LAYOUT_LOST)
        return Draft(text, world, located(check_file(path).findings, world), notes)


def _read(path: Path, text: str) -> World:
    path.write_bytes(text.encode())
    try:
        return read_stored_world(path)
    except ConfigurationError as error:
        message = str(error).replace(f'{path}: ', '').replace(f'{path.name}: ', '')
        raise ConfigurationError(message) from None


def _validated(fields: dict[str, Any]) -> World:
    try:
        return World.model_validate(fields)
    except ValidationError as error:
        mistakes = mistakes_of(error, fields, World).items()
        lines = (f'{dotted(where)}: {what}' if where else what for where, what in mistakes)
        raise ConfigurationError('\n'.join(lines)) from None
