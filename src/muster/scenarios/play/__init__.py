# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Plays a scenario to a team, and says afterwards what came of it.

May import `runs`, and everything below `scenarios`.
"""
