# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Who is alive, and who may act: heartbeats to the leader, silence measured there, authority
leases here.

May import `core.types` and `core.site`.
"""
