# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robot bodies in PyBullet: joints, batteries, computers and cameras.

May import `scene` and `walking`; not the world, `process` or `ros`.
"""
