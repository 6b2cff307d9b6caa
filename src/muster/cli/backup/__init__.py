# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Saves a running team in a backup file, and makes robots' data folders from one.

May import `client` and all beneath it.
"""
