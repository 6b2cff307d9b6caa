# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The `muster` command: starts teams, asks them for work, breaks them on purpose, and reports.

May import every other package of muster. Inside: main > commands > models | orders | runs >
client > arguments > terminal.
"""
