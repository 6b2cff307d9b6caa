# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The backup file, its pieces on the wire, and the generation that a restore gives a team.

May import `core` and the rest of `runtime`.

An earlier backup of the same name is replaced only when the new one is on disk, and no other kind
of file is replaced.
"""
