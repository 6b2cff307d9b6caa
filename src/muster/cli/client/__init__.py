# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Shared parts of the commands that talk to a running team through `muster.client`.

May import `arguments` and `terminal`; no command.
"""
