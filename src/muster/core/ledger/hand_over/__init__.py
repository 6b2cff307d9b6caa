# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Hand-overs: a humanoid loads a parcel onto a vehicle, and another one unloads and delivers it.

`parts` makes three missions of one order, `meetings` holds the ledger's rules for them, and
`turns` keeps them from waiting for each other in a circle. May import what `core.ledger` may.
"""
