# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Resolves the paths that users give in arguments, parameters, variables and files.

A shell leaves `~` alone after `:=` and `--option=`, and systemd and launch files expand nothing.
Taken literally, such a path would name another folder in each working folder.
"""

from __future__ import annotations

import os
from pathlib import Path


def user_path(given: str | os.PathLike[str]) -> Path:
    """Return the path with a leading `~`, `~user`, `$NAME` or `${NAME}` expanded.

    Any other path, and an unknown user or variable, stays as it is. So does the path of a file
    that exists only under the literal name, where an earlier release has written it.
    """
    literal = Path(given)
    if not os.fspath(given).startswith(('~', '$')):
        return literal
    first, *rest = literal.parts
    expanded = Path(os.path.expanduser(os.path.expandvars(first) or first), *rest)  # noqa: PTH111
    is_misplaced = os.path.isfile(literal) and not os.path.lexists(expanded)  # noqa: PTH113
    return literal if is_misplaced else expanded


def path_beside(folder: Path, name: str) -> Path:
    """Return the path that a file in `folder` means by `name`, which Windows may have written."""
    literal = folder / user_path(name)
    return literal if os.path.lexists(literal) else folder / user_path(name.replace('\\', '/'))
