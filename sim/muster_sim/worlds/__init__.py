# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Worlds that nobody has to draw: generators of halls, offices and disaster sites, and the roadmap
that fits what stands in them.

May import the simulator's parts; not the world, `process` or `ros`.
"""
