# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The forecast of demand, and the places of idle robots.

Each part says what it may import.
"""
