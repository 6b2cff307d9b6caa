# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster watch`: the live view of a team that somebody else started."""

from __future__ import annotations

from typing import TYPE_CHECKING

import click

from muster.cli.terminal.output import json_option, print_json

if TYPE_CHECKING:
    from muster.client.ros.team_link import TeamLink
    from muster.invariants.record import Record


@click.command()
@json_option
def watch(as_json: bool) -> None:
    """Show a live view of the team in the terminal, until q or Ctrl-C.

    The view has the robots, the tasks and the latest events. If the output is not a terminal, the
    command prints one line per event instead. With --json, it prints each event and alert as one
    JSON document per line.
    """
    from muster.cli.terminal.keyboard import Keyboard
    from muster.client.ros.team_link import TeamLink, team_environment
    from muster.dashboard.views import Board, view_of

    with TeamLink(team_environment()) as link:
        team = link.find_team()
        if as_json:
            _tell_events(link)
            return
        board = Board(f'team {team.team}', link.observer, footer='q ends the view, not the team')
        board.started_at = link.now
        with view_of(board, is_full_screen=True) as view, Keyboard() as keyboard:
            link.observer.hear_records(view.hear)
            while keyboard.pressed() != 'q':
                link.session.spin(0.1)
                board.now = link.now
                view.refresh()


def _tell_events(link: TeamLink) -> None:
    """For programs, until Ctrl-C."""
    from muster.invariants.retelling import Retelling

    retelling = Retelling()

    def tell(record: Record) -> None:
        if retelling.is_first(record):
            print_json(record)

    link.observer.hear_records(tell)
    while True:
        link.session.spin(0.1)
