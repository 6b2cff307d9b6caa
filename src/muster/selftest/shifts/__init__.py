# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Unattended shifts in virtual time: a generated site and team, trouble that does not always heal,
and an operator who acts only on alerts (tests/README.md).

May import the rest of `selftest`, `scenarios.play`, `scenarios.checks` and
`scenarios.virtual`.
"""
