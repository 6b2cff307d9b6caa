# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster resources`: who has what, and who waits for it."""

from __future__ import annotations

import click

from muster.cli.terminal.output import echo, json_option, print_json, print_rich

LISTENS_S = 2.5
"""[s] in which whoever leads the team tells of its resources."""


@click.command()
@json_option
def resources(as_json: bool) -> None:
    """Show the holder of each dock, zone and tool, and the robots that wait for it.

    One robot at a time holds each resource. Waiting robots are listed in queue order.
    """
    import msgspec

    from muster.client.ros.team_link import TeamLink, team_environment
    from muster.dashboard.resources import ResourceObserver, resources_table

    with TeamLink(team_environment()) as link:
        observer = ResourceObserver(link.session.node)
        link.find_team()
        link.session.spin_until(lambda: bool(observer.tellers), LISTENS_S)
        shown = observer.resources
    if as_json:
        print_json([msgspec.to_builtins(one) for one in shown])
    elif not shown:
        echo('the team has no docks, zones or tools')
    else:
        print_rich(resources_table(shown))
