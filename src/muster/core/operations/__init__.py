# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The table of operations: each request that an operator can make, declared once.

The leader, the ROS layer, the API, the command line and scenarios all read `table.OPERATIONS`.
`muster --help` does too, so nothing here may import numpy.
"""
