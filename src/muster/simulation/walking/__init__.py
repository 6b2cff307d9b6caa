# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The legs of simulated routes, and how bodies walk them in aisles.

May import the simulation's parts; not `body`, `robot` or `run`.
"""
