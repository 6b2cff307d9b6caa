# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The interface of allocator plug-ins, and the four methods that ship with muster.

An allocator is a class without arguments that has a method `assign(round)`. It is registered in
the entry point group `muster.allocators`.

May import `core.allocation` and `core.types`.
"""

from muster.core.allocation.plugins.round import Allocator, Robot, Round, Task

__all__ = ['Allocator', 'Robot', 'Round', 'Task']
