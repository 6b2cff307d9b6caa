# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A rung on another computer: a policy server that speaks the protocol of openpi or GR00T.

May import the messages and the ladder file of `serving`, and what `serving` may import.
"""
