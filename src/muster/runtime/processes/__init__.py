# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Describes, starts and supervises a team's processes.

May import `files`.
"""
