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
    """Show who belongs to which squad.

    For each squad: who leads it, its robots, how many of them vote, which are pinned, and which
    came from other squads. The team has robots change squads when a squad has lost its majority,
    or has become too small or too large. `muster explain` says more of one.
    """
    if context.invoked_subcommand is None:
        _show(as_json)


@squads.command()
@click.argument('name')
@click.option('--to', 'squad', default='', metavar='SQUAD', help='Have a robot belong to SQUAD.')
@order_options
def pin(name: str, squad: str, **how: Any) -> None:
    """Have a robot, or all robots of a squad, stay where they are.

    NAME is that of a robot or of a squad. The team does not move pinned robots to other squads by
    itself. A pinned squad is neither split nor joined with another, and takes in no robots of
    others. When it has lost its majority, its robots wait for each other for as long as it takes.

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
    """Let the team decide again to which squad a robot belongs, or who belongs to a squad."""
    from muster.core.types import Pin

    order(lambda request_id: Pin(request_id, name, '', False), f'{name} is free to change', **how)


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
