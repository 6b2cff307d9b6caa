# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The optional features, one package each.

| part | holds | may import what this may |
|---|---|---|
| `rules` | The decisions, without I/O. Its `hooks` module joins them to the kernel | `core` |
| `ros`, `simulation` | Its drivers | `muster.ros`, `muster.simulation` |
| `vda5050`, `adapter` | Links to other systems | See each |

The kernel imports none of this: drivers pass `table.EXTENSIONS` to each coordinator. The types
that the ledger stores stay in `core.services`, because every replica applies every entry.
"""
