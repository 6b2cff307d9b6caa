# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Forecasts where and when work arrives, and decides where idle robots wait and who charges.

May import `core.types`.
"""
