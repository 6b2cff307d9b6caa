# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Emergency stops (invariant I19): their table, the rules for requests, and a member's copy.

docs/design/stops.md has the proof. This package imports only `muster.core.types`.
"""
