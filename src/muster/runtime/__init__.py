# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a robot needs beside ROS: its log on disk, users' files, keys, processes, models, and the
skill interface.

May import `core`, `invariants` and `open_rmf`.
"""
