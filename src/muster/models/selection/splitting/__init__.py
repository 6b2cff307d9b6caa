# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One model on several robots: whether that pays, and how its parts are put together again.

May import `core.inference`, `core.types` and `core.site`.
"""
