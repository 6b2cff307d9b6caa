# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Teams whose members, site, work and faults are all drawn from a seed.

May import `selftest.operators`, `selftest.shrink` and `simulation`.
"""
