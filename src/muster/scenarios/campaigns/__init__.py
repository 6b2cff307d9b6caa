# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What-if studies: `muster campaign`.

`campaign_file` reads a campaign, with the `arrivals` of its order list.
`staging` turns one configuration and seed into a scenario.
`running` plays it, `activity` watches its robots, and `measuring` and `waits` give its metrics.
`store` keeps the results, and `study` makes the runs that a grid lacks or that `search` chooses.
`rows` sums them up with `estimates` and `judging`, and `analysis` names the smallest
teams for `report`, with its `charts` and `wording`.

May import `play` and `runs`, and everything below `scenarios`.
"""
