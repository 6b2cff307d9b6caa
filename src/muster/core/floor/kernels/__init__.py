# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The inner loops of traffic planning, as functions over arrays that numba compiles.

A kernel cannot allocate, so its caller provides all arrays. Each counts the work that it does.

Imports only `core.kernel`, and constants and types of `core.floor`.
"""
