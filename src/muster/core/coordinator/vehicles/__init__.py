# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Speaks for wheeled vehicles, which run no process of muster (docs/vehicles.md).

May import the coordinator's `planning` and `base`.
"""
