# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One robot's coordinator: `machine` composes the subpackages into one state machine.

May import the rest of the core but `hierarchy`. Inside: machine > inbox > leader > requests >
status > execution > leaderless > planning > peers > base.
"""
