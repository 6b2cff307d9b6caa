# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A group above squads: its replica, its leader, and auctions between squads.

May import `base`.
"""
