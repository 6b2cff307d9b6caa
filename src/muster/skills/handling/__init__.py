# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The parts of skills that move loads: finding a load, telling it from others, and checking it.

May import what `muster.skills` may.
"""
