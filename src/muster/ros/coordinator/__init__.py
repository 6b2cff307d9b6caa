# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The coordinator's lifecycle node: drives the core with DDS, disks and clocks.

May import `faults` and `base`.
"""
