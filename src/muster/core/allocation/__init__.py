# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Who does which task: robots bid what a task would cost them, the leader awards to the
cheapest.

What is needed of scipy is loaded when it is first used: commands of operators import this package
for its types, and start sooner so.

May import `core.types` and `core.site`.
"""
