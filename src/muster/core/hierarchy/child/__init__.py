# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A squad's side of the hierarchy: reports upward, takes orders, moves robots.

May import `base`.
"""
