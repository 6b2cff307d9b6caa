# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The interface of allocator plug-ins, and the four methods that ship with muster.

An allocator is a class without arguments that has a method `assign(round)`. It is registered in
the entry point group `muster.allocators`.

- Each priority and age gets a call of its own, the highest first.
- muster's auction places coalitions, common starts, and tasks that are tied to an unstarted
  predecessor or successor.
- Nothing is traded afterwards. With several squads, muster chooses the squad, and each squad's
  leader asks the allocator.
- The object may keep state, but a new leader has a new one.

May import `core.allocation` and `core.types`.
"""

from muster.core.allocation.plugins.round import Allocator, Robot, Round, Task

__all__ = ['Allocator', 'Robot', 'Round', 'Task']
