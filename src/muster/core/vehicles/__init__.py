# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Wheeled vehicles that the team watches or commands: their messages, their work and their routes.

Nothing here knows a wire format. `muster.vda5050` translates these values to and from VDA 5050.
Imports only `core.floor`, `core.site`, `core.missions` and `core.types`.
"""
