# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Describes stations, tasks' settings and the rules of steps in users' files.

May import `core` and the YAML reader.
"""
