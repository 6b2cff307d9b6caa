# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What `muster doctor` examines. Each check is a function that gives a finding and never
raises.

May import `dashboard` and everything below it.
"""
