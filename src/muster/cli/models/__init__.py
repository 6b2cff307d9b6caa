# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The subcommands of `muster model`.

May import the layers of `cli` below it; no module of `commands`.
"""
