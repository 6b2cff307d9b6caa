# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides which open task goes first: by its priority, its successors and its age.

The time of an auction, a station's report or a cancellation grows little with the backlog. After a
cancellation, up to 64 successors fail at a time, and a chain fails by one link every 50 to 100 ms.
A snapshot and the leader's list of tasks are encoded over many steps, and only their bytes are
copied at once.

These steps still take time for each task that they concern:

- A change of the site, and a correction of the clock.
- A robot's start, and its catching up from a snapshot.
- The end of a predecessor or a start time for which many orders with stations wait, and a rise in
  the urgency of a long chain.
- An auction while many hand-overs with vehicles wait.

May import the ledger's tasks and state, and `core.queues`.
"""
