# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Allocation of non-exclusive work while there is no leader (CBBA).

May import `planning`, `peers` and `base`.
"""
