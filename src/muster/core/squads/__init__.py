# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Which robots of a team talk to each other all the time: planning, and nothing else.

May import `core.types` and `core.site`.
"""
