# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A violation that a check has found."""

from __future__ import annotations

from typing import NamedTuple

SILENT_STALL = 'silent stalls'
FALSE_CAUSE = 'false causes'
FALSE_ALERT = 'false alerts'
JAM = 'jams'
NEGLECTED_TASK = 'neglected tasks'


class Finding(NamedTuple):
    """It counts once for as long as its kind and subject stay the same."""

    kind: str
    subject: str
    text: str

    @property
    def invariant(self) -> str:
        return {NEGLECTED_TASK: 'I15', JAM: 'I10'}.get(self.kind, 'I16')
