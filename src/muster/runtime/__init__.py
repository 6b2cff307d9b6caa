# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a robot needs beside ROS: its log on disk, users' files, keys and processes.

May import `core`, `invariants` and `open_rmf`.
"""
