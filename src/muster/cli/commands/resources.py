# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster resources`: who has what, and who waits for it."""

from __future__ import annotations

import click

from muster.cli.client.connection import connect, url_option
from muster.cli.terminal.output import echo, json_option, print_json, print_rich


@click.command()
@url_option
@json_option
def resources(as_json: bool) -> None:
    """Show the holder of each dock, zone and tool, and the robots that wait for it.

    One robot at a time holds each resource. Waiting robots are listed in queue order.
    """
    import msgspec

    from muster.dashboard.tables import resources_table

    with connect() as team:
        shown = team.survey().resources
    if as_json:
        print_json([msgspec.to_builtins(one) for one in shown])
    elif not shown:
        echo('the team has no docks, zones or tools')
    else:
        print_rich(resources_table(shown))
