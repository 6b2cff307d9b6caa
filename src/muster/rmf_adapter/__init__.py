# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What `muster open-rmf` does: a team on one side, the tools of Open-RMF on the other.

The adapter does not read the team file. If the team refuses a task because of its number of stops,
the adapter submits it again in a form that the team accepts. The first refusal still appears in
the team's events.

May import `dashboard` and everything below it.
"""
