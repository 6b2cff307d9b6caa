# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One reader per site format; each collects a draft of a world.

May import the rest of `sites` but `loading`, `checking` and `trial`.
"""
