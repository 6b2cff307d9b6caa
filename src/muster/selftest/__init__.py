# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What tests muster itself: generated teams, sites and shifts, and Raft under a nemesis.

Only `muster.cli` may import it. No robot, campaign or `VirtualTeam` loads any of it.
"""
