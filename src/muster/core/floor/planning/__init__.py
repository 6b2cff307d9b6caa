# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Plans the routes of all robots through space and time (docs/traffic.md). Safety needs no plan.

Imports only `core.floor`, and what that may import.
"""
