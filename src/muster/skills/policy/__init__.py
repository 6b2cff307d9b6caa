# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Plays a policy's action chunks to joints.

`observation` builds a ladder's inputs, `chunk` checks its outputs, `player` decides when to ask
and which step is due, `joining` fades from one chunk to the next,
 and `skill` is the skill that a team file declares.

May import `execution`, and what it may import.
"""
