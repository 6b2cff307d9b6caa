# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Where robots stand aside for each other without the traffic controller, and the aisle slots
that logs of release 0.2 contain.

Imports only `core.site`, `core.segments` and `core.types`.
"""
