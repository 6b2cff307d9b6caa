# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What robots make of the pictures of their head cameras: people, parcels, doors, docks and fallen
robots, each with its distance.

May import the simulator's parts; not the world, `process` or `ros`.
"""
