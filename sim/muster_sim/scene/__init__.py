# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Everything in a world but robots: floors, doors, lifts, parcels and people.

May import `bodies` and `physics`; not the world, `process` or `ros`.
"""
