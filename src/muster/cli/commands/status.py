# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster status`: the team at a glance."""

from __future__ import annotations

import dataclasses
from collections.abc import Callable
from typing import TYPE_CHECKING

import click

from muster.cli.client.connection import connect, url_option, uses_ros
from muster.cli.terminal.output import json_option, print_json, print_rich
from muster.client.exits import NoTeamError

if TYPE_CHECKING:
    from rich.text import Text

    from muster.client.team_state import TeamState
    from muster.core.coordinator.base.views import Controls
    from muster.core.types import RobotId
    from muster.dashboard.talk_table import Rates

FRESH_S = 1.0
"""[s] in which every robot says something new: what is heard first may have been latched."""
MEASURED_S = 4.0
LATCHED_S = 0.3
"""[s] in which alerts arrive from robots that are heard: nobody says how many there are."""
TWO_LEADERS_S = 30.0
"""[s] for which the command waits at most to tell two teams from a change of leader."""


@click.command()
@click.option(
    '--talk',
    'is_about_talk',
    is_flag=True,
    help=f'Measure for {MEASURED_S:.0f} s and show the network traffic between the robots.',
)
@url_option
@json_option
def status(is_about_talk: bool, as_json: bool) -> None:
    """Show the state of the team.

    The output has the leader and term, the active alerts, and each robot's battery, fitness,
    current task and role in consensus. Vehicles have a table of their own.
    """
    from muster.cli.terminal.listing import team_fields
    from muster.dashboard.alert_lines import alert_lines
    from muster.dashboard.consensus_table import consensus_table
    from muster.dashboard.tables import robots_table, team_line, vehicles_tables
    from muster.dashboard.talk_table import talk_tables

    observer: TeamState
    if uses_ros():
        observer, rates = _listen(is_about_talk, as_json)
    else:
        from muster.cli.client.polled_team import PolledTeam

        with connect() as client:
            observer = PolledTeam(client)
            rates = _rates(observer, observer.follow) if is_about_talk else {}
    alerts = observer.active_alerts()
    team, robots, controls = observer.team, observer.current_robots, observer.controls
    assert team is not None
    if is_about_talk:
        if as_json:
            print_json({name: dataclasses.asdict(rate) for name, rate in rates.items()})
        else:
            print_rich(*talk_tables(rates))
    elif as_json:
        print_json(team_fields(observer))
    else:
        print_rich(
            team_line(team),
            *_control_lines(controls),
            *alert_lines(alerts),
            robots_table(observer),
            *vehicles_tables(controls.vehicles),
            consensus_table(robots[name] for name in sorted(robots)),
        )


def _listen(is_about_talk: bool, as_json: bool) -> tuple[TeamState, dict[RobotId, Rates]]:
    """Over ROS, alerts are shown even without a leader, and a second team is noticed."""
    from muster.client.ros.team_link import TeamLink, team_environment
    from muster.dashboard.alert_lines import alert_lines

    with TeamLink(team_environment()) as link:
        observer = link.observer
        try:
            link.find_team()
        except NoTeamError:
            if not as_json:
                print_rich(*alert_lines(observer.active_alerts()))
            raise
        # Their own words come at 2 Hz; those of a robot that is gone never come.
        link.session.spin_until(lambda: link.has_heard_all, link.statuses_due_s)
        link.session.spin(LATCHED_S)
        observer.check_alerts()
        link.session.spin_until(lambda: not observer.two_teams.is_undecided, TWO_LEADERS_S)
        return observer, _rates(observer, link.session.spin) if is_about_talk else {}


def _control_lines(controls: Controls) -> list[Text]:
    """What operators have set beyond a pause, and who waits for one of them."""
    from rich.text import Text

    from muster.core.alerts import cause_of_request

    lines = [cause_of_request(one).text for one in controls.help]
    if controls.paused:
        lines.append(f'paused by an operator: {", ".join(controls.paused)}')
    if controls.is_shut_down:
        lines.insert(0, 'SHUT DOWN: work resumes when the robots restart, or with `muster resume`')
    if controls.is_evacuating:
        lines.insert(0, 'EVACUATION: `muster evacuate --end` lets work resume')
    return [Text(line, style='bold yellow') for line in lines]


def _rates(observer: TeamState, wait: Callable[[float], object]) -> dict[RobotId, Rates]:
    """What each robot that says something sends per second."""
    from muster.dashboard.talk_table import Sample, rates_between

    def samples() -> dict[RobotId, Sample]:
        return {
            name: Sample(observer.heard_at[name], robot)
            for name, robot in sorted(observer.robots.items())
        }

    wait(FRESH_S)
    before = samples()
    wait(MEASURED_S)
    after = samples()
    rates = {name: rates_between(sample, after[name]) for name, sample in before.items()}
    return {name: one for name, one in rates.items() if one is not None}
