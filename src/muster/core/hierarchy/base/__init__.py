# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The plan of groups, and the summaries that they exchange.

Imports no other subpackage of the hierarchy.
"""
