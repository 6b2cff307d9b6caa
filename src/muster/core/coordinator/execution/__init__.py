# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One robot's own work: bids, heartbeats, starting and stopping tasks, docks, tools and zones.

May import `leaderless`, `planning`, `peers` and `base`.
"""
