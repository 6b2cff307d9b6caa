# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Stations, loads and the rules of steps, as the ledger of the whole team applies them.

`review.with_jobs` runs after every command. It counts the loads that tasks have moved, lets tasks
claim stations, and decides what the robot does at each step. Squads and robots only follow those
decisions, so claims and `once` marks outlast the loss of a robot or of a whole squad.

At most one task of a standing order waits for a first claim, and at most four wait for a robot.
After a failed task, the order makes at most one task in 10 s. That interval doubles with each
further failure, up to 10 minutes. The third failure in a row raises `station_blocked`.

May import the other modules of the ledger, except `ledger` itself.
"""
