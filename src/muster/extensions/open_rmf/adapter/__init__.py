# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What `muster open-rmf` does: a team on one side, the tools of Open-RMF on the other.

The adapter does not read the team file. It asks the team how many stops each skill takes.

May import `dashboard` and everything below it.
"""
