# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Key files and operator accounts.

Imports nothing else of `runtime`.
"""
