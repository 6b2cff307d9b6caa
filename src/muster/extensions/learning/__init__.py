# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Federated learning of durations and energy.

Each part says what it may import.
"""
