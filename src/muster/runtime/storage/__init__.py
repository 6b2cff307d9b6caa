# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The write-ahead log with its verification, repair and reserve of space, and the archive.

Imports nothing else of `runtime`.
"""
