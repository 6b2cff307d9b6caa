# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Two robots with one load between them, as one body on the floor (docs/traffic.md).

Imports only `core.floor`, and what that may import.
"""
