# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Topic names, QoS, message conversions, clocks and error handling for all nodes.

Imports no other subpackage of `ros`.
"""
