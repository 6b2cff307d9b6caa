# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The leader's duties: auctions, trades, leases, blocked lanes and retention.

May import every other subpackage of the coordinator.
"""
