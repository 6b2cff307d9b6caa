# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides which robot of a squad answers a question, so that a slow or lost one keeps nobody
waiting.

Who asks has a `Caller`: it chooses a robot, a second one when the first takes unusually long, and
gives up at the deadline. Who answers has a `Counter`: questions wait there in the order of their
deadlines, few enough that each can be answered in time; the others are turned away at once, so
that they can be put elsewhere. Neither knows what is asked, nor how it travels.

Up to 5 % of the requests also go to a second robot with as good a rung, if the first is slow.

May import `core.inference`, `core.types` and `core.site`.
"""
