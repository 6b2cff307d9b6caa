# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a team did, as one HTML page that needs nothing else.

May import the rest of `dashboard`.
"""
