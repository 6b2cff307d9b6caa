# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The operators' web page: what it shows of a team, who gets to see it, and who may steer.

Nothing here speaks ROS. Whoever follows a team hands in what it has heard, and is a `Contact` for
what the page asks.

May import the rest of `dashboard` but `recording` and `report`.
"""
