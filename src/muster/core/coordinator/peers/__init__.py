# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Membership: joining, voters, failure detection, authentication and configuration checks.

May import `base`.
"""
