# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Writes world files: one entry per line, like the files that ship, and never half a file."""

from __future__ import annotations

import math
import os
import re
from collections.abc import Mapping
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import yaml

from muster.core.types import ConfigurationError
from muster.runtime.files.world_file import World
from muster.runtime.whole_file import open_replacement

PLAIN = re.compile(r'[A-Za-z_][A-Za-z0-9_./-]*')
KEYWORDS = frozenset(('y', 'n', 'yes', 'no', 'on', 'off', 'true', 'false', 'null'))
"""Words that some YAML reader takes for something other than text."""
MAX_SIMPLE_KEY = 1000
"""Characters; YAML needs a longer key to be marked with a question mark."""


def world_text(world: World, comment: str = '') -> str:
    """YAML that `read_world` reads back as an equal world; defaults are left out."""
    printable = ''.join(one if one.isprintable() else ' ' for one in comment)
    lines = [f'# {printable}'] if comment else []
    for key, value in world.model_dump(exclude_defaults=True).items():
        if value and isinstance(value, dict):
            lines.append(f'{key}:')
            for name, entry in value.items():
                text = flow_text(name)
                text = f'? {text}\n  ' if len(text.encode()) > MAX_SIMPLE_KEY else text
                lines.append(f'  {text}: {flow_text(entry)}')
        elif value and isinstance(value, tuple) and isinstance(value[0], (dict, tuple)):
            lines.append(f'{key}:')
            lines += [f'  - {flow_text(entry)}' for entry in value]
        else:
            lines.append(f'{key}: {flow_text(value)}')
    return '\n'.join(lines) + '\n'


def flow_text(value: Any) -> str:
    """PyYAML's emitter takes seconds for a large roadmap, so it is used only to quote text."""
    if isinstance(value, dict):
        return '{' + ', '.join(f'{field}: {flow_text(one)}' for field, one in value.items()) + '}'
    if isinstance(value, (tuple, list)):
        return '[' + ', '.join(map(flow_text, value)) + ']'
    if isinstance(value, float) and math.isfinite(value) and 'e' not in repr(float(value)):
        return repr(float(value))
    if isinstance(value, str) and PLAIN.fullmatch(value) and value.lower() not in KEYWORDS:
        return value
    style = '"' if isinstance(value, str) else None
    value = float(value) if isinstance(value, float) else value
    text = yaml.safe_dump(value, default_style=style, allow_unicode=True, width=math.inf)
    return str(text).removesuffix('...\n').strip()


def write_files(contents: Mapping[Path, bytes]) -> None:
    """Write files under temporary names, and rename them once all are complete.

    Raises
    ------
    ConfigurationError
        one cannot be written; files that were there are unchanged.
    """
    path = Path()
    try:
        with ExitStack() as drafts:
            for path, data in contents.items():
                if path.exists() and not path.is_file():  # a device or a pipe cannot be replaced
                    path.write_bytes(data)
                    continue
                path.resolve().parent.mkdir(parents=True, exist_ok=True)
                file = drafts.enter_context(open_replacement(path.resolve()))
                file.write(data)
                file.flush()
                if path.exists():
                    os.fchmod(file.fileno(), path.stat().st_mode)
    except OSError as error:
        raise ConfigurationError(
            f'{path}: cannot be written ({error.strerror}); choose another place'
        ) from error
