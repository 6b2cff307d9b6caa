# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What `muster dashboard` does beside serving the page: it looks out for a team, follows it, and
runs the page's errands.

May import the rest of `dashboard`, and everything below it.
"""
