# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the line of a plug-in at which an error arose."""

from __future__ import annotations

_CALLERS = ('muster', '__main__', 'importlib', '_frozen_importlib', '_frozen_importlib_external')


def own_line(error: BaseException) -> str:
    """Return the innermost line of the plug-in's package, and not that of a library it called."""
    frames, entry = list[tuple[str, str]](), error.__traceback__
    while entry is not None:
        package = entry.tb_frame.f_globals.get('__name__', '').partition('.')[0]
        file = entry.tb_frame.f_code.co_filename.rpartition('/')[2]
        frames.append((package, f'{file}, line {entry.tb_lineno}'))
        entry = entry.tb_next
    own = next((package for package, _ in frames if package not in _CALLERS), frames[-1][0])
    return dict(frames)[own]
