# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The physics engines, PyBullet and Gazebo, behind the one interface that a world uses.

May import `sdf`, and the descriptions in `bodies` and `walking`; not the world or what is above.
"""
