# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The fleet adapter for Open-RMF's tools.

Each part says what it may import.
"""
