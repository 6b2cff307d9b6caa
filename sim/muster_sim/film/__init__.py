# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a run looked like: recorded as it goes (reel.py), drawn when somebody wants it.

May import the simulator's parts; not the world, `process` or `ros`.
"""
