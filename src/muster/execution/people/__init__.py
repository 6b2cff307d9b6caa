# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The executor's stage for people: how they move, the speed near them, and waiting for them.

May import `execution`, `runtime` and `core`.
"""
