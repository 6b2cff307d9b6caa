# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What robots make of the truth: one module per kind of sensor, each with its noise.

A sensor is told what is the case and returns what it shows instead, for all robots at once.
Another sensor is another module, and a line in `SENSORS` of suite.py.

May import the simulator's parts; not the world, `process` or `ros`.
"""
