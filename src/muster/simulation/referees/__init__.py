# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Invariant checkers that watch a simulated run after every event.

May import the simulated robots and the event queue, but not the runs.
"""
