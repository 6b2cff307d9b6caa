# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster squads`: who belongs to which squad, and who is to stay there."""

from __future__ import annotations

from typing import Any

import click

from muster.cli.client.order import order, order_options
from muster.cli.terminal.output import json_option, print_json, print_rich


@click.group(invoke_without_command=True)
@json_option
@click.pass_context
def squads(context: click.Context, as_json: bool) -> None:
    """Show which robots belong to which squad.

    For each squad, the table shows its leader, its robots, how many of them vote, which are
    pinned, and which came from other squads. The team moves robots between squads when a squad has
    lost its majority, or has become too small or too large. `muster explain` gives the details of
    one squad.
    """
    if context.invoked_subcommand is None:
        _show(as_json)


@squads.command()
@click.argument('name')
@click.option(
    '--to',
    'squad',
    default='',
    metavar='SQUAD',
    help='Move the robot to SQUAD, and keep it there.',
)
@order_options
def pin(name: str, squad: str, **how: Any) -> None:
    """Keep a robot in its squad, or keep a whole squad as it is.

    NAME is a robot or a squad. The team does not move pinned robots to other squads. A pinned
    squad is not split or merged, and adopts no robots. If it loses its majority, it is not
    dissolved, and waits until enough of its robots return.

    \b
    Examples:
      muster squads pin alpha
      muster squads pin g1_3
      muster squads pin g1_3 --to beta
    """
    from muster.core.types import Pin

    said = f'{name} is pinned to {squad}' if squad else f'{name} is pinned'
    order(lambda request_id: Pin(request_id, name, squad, True), said, **how)


@squads.command()
@click.argument('name')
@order_options
def unpin(name: str, **how: Any) -> None:
    """Unpin a robot or squad, so that the team may reorganise it again."""
    from muster.core.types import Pin

    order(lambda request_id: Pin(request_id, name, '', False), f'{name} is unpinned', **how)


def _show(as_json: bool) -> None:
    import msgspec

    from muster.cli.client.squad_census import LISTEN_S, SquadCensus
    from muster.client.ros.team_link import TeamLink, team_environment
    from muster.dashboard.squads_table import squad_rows, squads_table

    with TeamLink(team_environment()) as link:
        census = SquadCensus(link.session.node)
        link.find_team()

        def have_all_told() -> bool:
            team = link.observer.team
            return team is not None and all(
                one.robot in census.views for one in team.robots if one.is_alive
            )

        link.session.spin_until(have_all_told, LISTEN_S)
        assert link.observer.team is not None
        rows = squad_rows(link.observer.team.robots, census.views)
    if as_json:
        print_json(msgspec.to_builtins(rows))
    else:
        print_rich(squads_table(rows))
