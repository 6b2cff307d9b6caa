# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Chooses a robot's docks, warns of a low battery, and parks the robot before it runs flat.

May import `execution.rest`, `planning` and `base`.
"""
