# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Models on robots: `selection` decides which one answers, `serving` runs them, `vision` prepares
pictures and decodes results, `building` makes ladders, and `rollout` changes their versions.
`measures` loads what both compare outputs with.

May import `runtime` and `core`; `selection` does no I/O and imports only `core.types`.
"""
