# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The account of a shift: what was done, what is late, and where the robots' time went.

Each robot keeps sheets of its own time in its archive. An archive answers with a `tally` of a
period, `account` sums the tallies up, and `bottleneck` names what limits the work.

May import `ledger`, `types` and `waits`.
"""
