# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The bodies of simulated robots, and the site that they move on.

May import the referees and the basic parts of the simulation; not `robot` or `run`.
"""
