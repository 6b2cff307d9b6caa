# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Starts and stops the processes of a simulated team.

May import `play`, and everything below `scenarios`.
"""
