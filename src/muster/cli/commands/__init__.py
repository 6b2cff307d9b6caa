# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One module per command of `muster`.

May import everything else of `cli` but `main`.
"""
