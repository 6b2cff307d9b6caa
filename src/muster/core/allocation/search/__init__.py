# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Whole plans: construct one by auction, better it by trades, check it.

May import `core.allocation`, `core.types` and `core.site`.
"""

from muster.core.allocation.search.assignment import assign
from muster.core.allocation.search.check import check
from muster.core.allocation.search.construct import construct, mend
from muster.core.allocation.search.improve import improve
from muster.core.allocation.search.plan import Plan, empty_plan, plan_of
from muster.core.allocation.search.quotes import Quote, quotes, quotes_of_all
from muster.core.allocation.search.warm import warm

__all__ = [
    'Plan',
    'Quote',
    'assign',
    'check',
    'construct',
    'empty_plan',
    'improve',
    'mend',
    'plan_of',
    'quotes',
    'quotes_of_all',
    'warm',
]
