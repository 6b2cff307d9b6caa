# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robot bodies: joints, batteries, computers and cameras.

May import `physics`, `scene` and `walking`; not the world, `process` or `ros`.
"""
