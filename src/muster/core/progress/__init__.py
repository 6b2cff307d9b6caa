# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The monitor of progress: who makes none, who blocks whom, and what an operator can do about it
(invariants I15 and I16, docs/progress.md).

Imports only `core.floor`, `core.site`, `core.remedies`, `core.waits` and `core.types`.
"""
