# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Moves large files between robots by their content hash, within a bandwidth budget.

A file is fetched from front to back and verified piece by piece, so what a robot has is a length.
A robot serves one other at a time, from the first verified piece on. Robots therefore form a chain
in which the file flows over all links at once, and the slowest link sets the pace of those behind.

Nothing here is trusted but the hashes. May import `core.types`.
"""
