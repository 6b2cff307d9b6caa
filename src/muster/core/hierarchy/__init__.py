# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Groups of squads: who speaks for whom, what they have to do, and by whose authority.

May import the rest of the core. Inside: host > parent | child > base.
"""
