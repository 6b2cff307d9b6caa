# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Status snapshots, and explanations of awards.

May import `execution`, `leaderless`, `planning`, `peers` and `base`.
"""
