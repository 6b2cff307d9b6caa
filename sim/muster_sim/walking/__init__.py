# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Walking policies, and the recorded gait of kinematic robots.

May import `bodies`; not the world, `process` or `ros`.
"""
