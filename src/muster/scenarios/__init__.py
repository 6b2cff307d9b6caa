# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Scenarios and studies: `runs` starts a simulated team, `play` plays a scenario to one, and
`campaigns` plays many.

May import `dashboard` and everything below it.
"""
