# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Traffic control: a body moves only on floor that it holds (docs/design/traffic.md).

Imports only `core.site`, `core.segments`, `core.kernel` and `core.types`.
"""
