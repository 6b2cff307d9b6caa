# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What-if studies: `muster campaign`.

`campaign_file` reads a campaign and `staging` turns one configuration and seed into a scenario,
which `running` plays and measures. `store` keeps the results, `study` makes the runs that are
missing, and `analysis` sums them up for `report`, with its `charts` and `wording`.

May import `play` and `runs`, and everything below `scenarios`.
"""
