# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The simulated people who pass requests to a team, and pause it.

May import `robot` and the basic parts of the simulation; not `simulated_run`.
"""
