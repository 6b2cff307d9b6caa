# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Throughput and waiting, measured in the same way for the live page and for reports.

May import `muster.core`, `muster.invariants` and `muster.runtime`; nothing of ROS.
"""
