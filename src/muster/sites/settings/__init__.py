# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks that the settings of a team file work together.

May import `sites.site`, `sites.world_checks`, `runtime` and `core`.
"""
