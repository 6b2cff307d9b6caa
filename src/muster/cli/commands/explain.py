# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster explain`: why a robot has a task, or why none has; how a robot is, or a squad."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

import click

from muster.cli.arguments.options import timeout_option
from muster.cli.terminal.output import json_option, print_json, print_rich
from muster.client.exits import NoTeamError, RefusedError

if TYPE_CHECKING:
    from diagnostic_msgs.msg import DiagnosticStatus
    from muster_msgs.srv import ExplainTask

    from muster.cli.client.squad_census import SquadCensus
    from muster.client.ros.team_link import TeamLink


KINDS = 'task', 'robot', 'squad'


@click.command()
@click.argument('words', nargs=-1, required=True, metavar='[task|robot|squad] NAME')
@timeout_option('How long to wait for an answer of any robot.')
@json_option
def explain(words: tuple[str, ...], timeout: float, as_json: bool) -> None:
    """Explain the state of a task, a robot or a squad.

    Give the word task, robot or squad only if NAME alone is ambiguous.

    For a task, such as task_0007, it shows each robot's bid, the cost terms in which the other
    bids were higher, and why the remaining robots did not bid. Any robot can answer, with or
    without a leader, but only the leader knows why a pending task got no bid.

    For a robot, it shows the health mode, and the faults and measurements that caused it. `muster
    explain mode ROBOT` does the same.

    For a squad, it shows the leader, whether a majority of the voters is reachable, and what
    restricts each robot.
    """
    kinds, subject = _subject(words)
    from muster.cli.client.self_report import SelfReport
    from muster.cli.client.squad_census import LISTEN_S, SquadCensus
    from muster.client.ros.inquiry import Inquiry
    from muster.client.ros.team_link import TeamLink, team_environment

    with TeamLink(team_environment()) as link:
        inquiry = Inquiry(link.session.node, subject)
        report = SelfReport(link.session.node, subject)
        census = SquadCensus(link.session.node)
        link.session.spin_until(
            lambda: ('robot' in kinds and report.status is not None) or inquiry.is_over(), timeout
        )
        answer = inquiry.answer
        if 'robot' in kinds and report.status is not None:
            _show_robot(subject, report.status, as_json)
        elif 'task' in kinds and answer is not None and answer.found:
            _show_task(answer, as_json)
        elif 'squad' in kinds and link.session.spin_until(lambda: census.has(subject), LISTEN_S):
            link.session.spin_until(lambda: link.has_heard_all, link.statuses_due_s)
            _show_squad(subject, link, census, as_json)
        elif answer is None:
            found = ', '.join(inquiry.robots) or 'none was found'
            raise NoTeamError(
                f'no robot has answered within {timeout:g} s ({found}); is the team running, and '
                'in this domain?'
            )
        else:
            behind = '' if answer.is_leader else f', as far as {answer.answered_by} knows'
            raise RefusedError(
                f'there is no task {subject!r}{behind}; `muster tasks` lists them, '
                '`muster status` the robots, and `muster squads` the squads'
            )


def _subject(words: tuple[str, ...]) -> tuple[Sequence[str], str]:
    """What may be meant, and its name."""
    match words:
        case [name]:
            return KINDS, name
        case ['mode', robot]:
            return ('robot',), robot
        case [kind, name] if kind in KINDS:
            return (kind,), name
    raise click.UsageError(f'give one name, and before it, if you like, one of {", ".join(KINDS)}')


def _show_robot(robot: str, health: DiagnosticStatus, as_json: bool) -> None:
    from muster.dashboard.health_tree import health_tree

    values = {one.key: one.value for one in health.values}
    if as_json:
        print_json({'robot': robot, 'condition': health.message, 'faults': values})
    else:
        print_rich(health_tree(robot, health.message, values))


def _show_task(answer: ExplainTask.Response, as_json: bool) -> None:
    from muster.cli.terminal.listing import explanation_fields
    from muster.dashboard.explanation_tables import explanation_tables
    from muster.ros.base.conversions import explanation_from_msg

    explanation = explanation_from_msg(answer.explanation)
    if as_json:
        print_json(explanation_fields(explanation, answer.answered_by, answer.is_leader))
    else:
        print_rich(*explanation_tables(explanation))


def _show_squad(squad: str, link: TeamLink, census: SquadCensus, as_json: bool) -> None:
    from muster.dashboard.squad_explanation import explain_squad, squad_parts
    from muster.dashboard.squads_table import squad_rows

    team = link.observer.team
    told = team.robots if team is not None else ()
    rows = {row.squad: row for row in squad_rows(told, census.views)}
    explained = explain_squad(rows[squad], told, link.observer.robots)
    if as_json:
        print_json(explained)
    else:
        print_rich(*squad_parts(explained))
