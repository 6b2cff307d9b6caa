# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds a running team, sends it requests and waits for the answers.

May import `arguments` and `terminal`; no command.
"""
