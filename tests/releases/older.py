# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Makes a team in virtual time write its log as release 0.6 did."""

import sys
from contextlib import contextmanager

import pytest

from muster.core.ledger.features import BASELINE, Feature

OF_0_6 = BASELINE & (2 * Feature.LONG_RUNS - 1)


@contextmanager
def baseline_of_0_6():
    """Within it, leaders enable only `OF_0_6` at once, and accept robots that have no more."""
    with pytest.MonkeyPatch.context() as patch:
        for name, module in list(sys.modules.items()):
            if name.startswith('muster.core.') and 'BASELINE' in vars(module):
                patch.setattr(module, 'BASELINE', OF_0_6)
        yield
