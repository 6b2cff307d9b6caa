# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Exit codes, tables, progress and reports for the terminal.

Imports no command.
"""
