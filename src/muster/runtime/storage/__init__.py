# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The write-ahead log on disk, with its verification, repair and recovery.

Imports nothing else of `runtime`.
"""
