# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Turns stamped readings into the view of a body, its fitness and its alerts, without I/O.

A driver passes on each reading as it arrives, with the stamp that its source gave it. All rules
for an input that is silent, late, frozen or stamped by another clock are in this package.

May import `execution`, `runtime` and `core`.
"""
