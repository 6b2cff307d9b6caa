# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Traffic in aisles, where robots cannot pass each other: finding them, reserving a passage
through them, and where to wait for one. docs/traffic.md has the design.

May import `muster.core.site` and `muster.core.types`.
"""
