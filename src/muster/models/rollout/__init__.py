# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The robot's side of a roll-out: model files on its disk, and ladders that change versions.

The robot's process fetches files and writes orders into a folder; each process that runs a ladder
reads them there, and writes back its status. A control loop thus needs no ROS to take part.
`trainer` runs the training of users' own models, whose weights `weight_exchange` moves between
robots, and whose results can be rolled out.

May import `core`, `runtime` and the layers of `models` below it.
"""
