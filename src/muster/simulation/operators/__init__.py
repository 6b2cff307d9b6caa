# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The simulated people who give a team work, maintain it and make mistakes.

May import `robot`, the referees and the basic parts of the simulation; not `run`.
"""
