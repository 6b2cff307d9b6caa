# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What can be broken in a body, and the proof that it broke: one module per family of failures.

`muster.runtime.faults.failures` is the table of all that can be asked for. Another failure of
bodies is a row there, a class here (injury.py says what it has to be), and a line in `INJURIES`.
What it does for as long as it lasts are numbers in `Injuries`. It need not care about saving and
restoring worlds.

May import the simulator's parts; not the world, `process` or `ros`.
"""
