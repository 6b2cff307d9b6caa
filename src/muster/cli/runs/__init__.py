# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Starts, records and reports runs of a simulated team.

May import `play`, `lookout`, `client` and `terminal`; no command.
"""
