# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The operators' web page: what it shows of a team, who gets to see it, and who may steer.

Nothing here speaks ROS. Whoever follows a team hands in what it has heard, and is a `Contact` for
what the page asks.

The server stores no events. When it starts, it reads the last 1,000 of each running robot, and the
ledger's events and the stops from the archives. Other events of a robot that has restarted since
are gone.

The server keeps one JSON document and sends browsers merge patches (RFC 7396), so a page that
reconnects is correct after one message. The dashboard is plain ES modules with no build step.

May import the rest of `dashboard` but `recording` and `report`.
"""
