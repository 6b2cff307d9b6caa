# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Carries waits in messages that have no field for them, without changing their types.

A status has its wait as a row of `talk` whose counts are zero. An explanation has its waits as a
row of `refusals`, but only if the request puts `MARK` before the task's id.

On ROS, a robot's wait is JSON after `_waits:` in the `kind` of one row of `RobotStatus.talk`. Put
`_waits:` before the id in `ExplainTask` to get a task's waits likewise, in the `robot` of one
refusal.
"""

from __future__ import annotations

import json
from collections.abc import Iterable

import msgspec

from muster.core.waits import Wait

MARK = '_waits:'


def pack_waits(waits: Iterable[Wait | None]) -> str:
    """The name of the row. It is ASCII, whatever texts a skill has put into a wait."""
    return MARK + json.dumps([msgspec.structs.asdict(one) for one in waits if one is not None])


def unpack_waits(names: Iterable[str]) -> tuple[Wait, ...] | None:
    """The waits among the names of some rows; None if no row has readable ones."""
    text = next((name for name in names if name.startswith(MARK)), '')
    try:
        return msgspec.json.decode(text.removeprefix(MARK), type=tuple[Wait, ...])
    except (msgspec.DecodeError, RecursionError):
        return None
