# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The recovery table, with the description of each row."""

from __future__ import annotations

import inspect
import re

from muster.core.progress.recovery import DEFAULT_TABLE, Recovery, RecoveryTable


def describe_recovery() -> str:
    steps = list(vars(Recovery()))
    lines = [['row', 'root cause', *(f'`{x}`' for x in steps)], ['---'] * (len(steps) + 2)]
    for name, text in re.findall(
        r'(\w+): Recovery = .*\n +"""(.+)\."""', inspect.getsource(RecoveryTable)
    ):
        times = getattr(DEFAULT_TABLE, name).steps
        lines.append([f'`{name}`', text, *(str(times.get(x, '')) for x in steps)])
    return '\n'.join(f'| {" | ".join(cells)} |' for cells in lines)
