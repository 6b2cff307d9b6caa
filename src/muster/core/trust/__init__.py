# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides whose envelopes count: keys, tags, and what was heard before.

May import `core.types` and `core.site`.
"""
