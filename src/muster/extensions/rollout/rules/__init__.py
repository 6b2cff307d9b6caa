# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Staged roll-outs of models: what is refused, what each robot runs, and when a stage ends.

Each robot judges the gates itself, so it goes back to the old version without a leader. The leader
only collects the verdicts. May import what any service may.
"""
