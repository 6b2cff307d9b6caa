# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides what a robot can still do when something about it is below its best.

`Health` judges numbers by a fault tree and finds the robot's mode; `Handicaps` takes together what
this and other sources say of one body.

May import `core.types` and `core.site`.
"""
