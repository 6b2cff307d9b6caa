# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster watch`: the live view of a team that somebody else started."""

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING

import click

from muster.cli.client.connection import connect, url_option, uses_ros
from muster.cli.terminal.output import echo, json_option, print_json
from muster.client.errors import NoTeamError

if TYPE_CHECKING:
    from muster.client.team_state import TeamState
    from muster.invariants.record import Record

POLL_S = 0.5


@click.command()
@url_option
@json_option
def watch(as_json: bool) -> None:
    """Show a live view of the team in the terminal, until q or Ctrl-C.

    The view has the robots, the tasks and the latest events. If the output is not a terminal, the
    command prints one line per event instead. With --json, it prints each event and alert as one
    JSON document per line. With --url, the events are those of the ledger.
    """
    if not uses_ros():
        from muster.cli.client.polled_team import PolledTeam

        with connect() as client:
            team = PolledTeam(client)

            def poll() -> list[Record]:
                try:
                    return team.follow(POLL_S)
                except NoTeamError as error:
                    echo(f'muster: the view is out of date: {error}', err=True)
                    return []

            _show(team, poll, as_json)
        return
    from muster.client.ros.team_link import TeamLink, team_environment

    with TeamLink(team_environment()) as link:
        link.find_team()
        heard: list[Record] = []
        link.observer.hear_records(heard.append)

        def spin() -> list[Record]:
            link.session.spin(0.1)
            news, heard[:] = heard[:], []
            return news

        _show(link.observer, spin, as_json)


def _show(team: TeamState, wait: Callable[[], list[Record]], as_json: bool) -> None:
    from muster.cli.terminal.keyboard import Keyboard
    from muster.dashboard.views import Board, view_of

    assert team.team is not None
    board = Board(f'team {team.team.team}', team, team.now, footer='q ends the view, not the team')
    while as_json:  # until Ctrl-C
        for record in filter(board.retelling.is_first, wait()):
            print_json(record)
    with view_of(board, is_full_screen=True) as view, Keyboard() as keyboard:
        while keyboard.pressed() != 'q':
            for record in wait():
                view.hear(record)
            board.now = team.now
            view.refresh()
