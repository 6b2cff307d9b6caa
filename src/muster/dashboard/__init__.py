# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Operator surfaces: they read what the team publishes, and show, record and draw it. They command
nothing.

May import `api` and everything below it.
"""
