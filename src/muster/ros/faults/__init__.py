# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Applies simulated network and computer faults inside a robot's process.

May import `base`.
"""
