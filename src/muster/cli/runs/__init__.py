# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Records, replays and reports the runs of a team.

May import `client` and `terminal`; no command.
"""
