# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The promises that muster makes (I1 to I4, and I9), judged from what a run recorded.

Pure functions from a history to verdicts with evidence. They rest on the words in
`muster.core.types` alone, so that a run on ROS 2 and one in the deterministic team simulation are
judged by the same code.

May import `core`. The checks are imported from their modules, since clients need only the records.
"""

from muster.invariants.record import History, LedgerTask, Record, encode_line, read_history
from muster.invariants.verdict import Offence, Verdict

__all__ = [
    'History',
    'LedgerTask',
    'Offence',
    'Record',
    'Verdict',
    'encode_line',
    'read_history',
]
