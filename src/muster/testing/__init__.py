# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tests programs against a simulated team, in virtual time and without ROS.

May import the scenarios and everything below them. Only `fixtures` imports pytest.
"""

from muster.testing.team import FallbackWarning, InvariantWarning, TrueLoad, VirtualTeam

__all__ = ['FallbackWarning', 'InvariantWarning', 'TrueLoad', 'VirtualTeam']
