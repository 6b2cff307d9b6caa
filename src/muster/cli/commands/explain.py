# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster explain`: why a robot has a task, or why none has; how a robot is, or a squad."""

from __future__ import annotations

import contextlib
from collections.abc import Sequence
from typing import TYPE_CHECKING

import click

from muster.cli.arguments.options import timeout_option
from muster.cli.client.connection import connect, url_option, uses_ros
from muster.cli.terminal.output import json_option, print_json, print_rich
from muster.client.errors import NotFoundError
from muster.client.exits import NoTeamError, RefusedError

if TYPE_CHECKING:
    from muster.client.ros.observer import TeamObserver
    from muster.client.transport import Condition, Status, Survey
    from muster.core.coordinator.status.explanation import Explanation

KINDS = 'task', 'robot', 'squad'
LISTS = '`muster tasks` lists the tasks, `muster status` the robots, `muster squads` the squads'


@click.command()
@click.argument('words', nargs=-1, required=True, metavar='[task|robot|squad] NAME')
@timeout_option('How long to wait for an answer of any robot.')
@url_option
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
    (_over_ros if uses_ros() else _through_client)(kinds, subject, timeout, as_json)


def _through_client(kinds: Sequence[str], subject: str, timeout: float, as_json: bool) -> None:
    from muster.client.transport import Condition

    with connect(timeout) as team:
        if 'task' in kinds:
            with contextlib.suppress(NotFoundError):
                return _show_task(team.explain(subject), '', False, as_json)
        survey, status = team.survey(), team.status()
        if 'robot' in kinds and (view := status.robots.get(subject)):
            health = survey.health.get(subject) or Condition(view.unfit_reason or 'fit', {})
            return _show_robot(subject, health, as_json)
        if 'squad' in kinds and _has_squad(survey, subject):
            return _show_squad(subject, status, survey, as_json)
    raise RefusedError(f'there is no {" or ".join(kinds)} {subject!r}; {LISTS}')


def _has_squad(survey: Survey, squad: str) -> bool:
    return any(view.squad == squad for view in survey.squads.values())


def _over_ros(kinds: Sequence[str], subject: str, timeout: float, as_json: bool) -> None:
    """This needs no leader."""
    from muster.client.ros.inquiry import Inquiry
    from muster.client.ros.survey import LISTEN_S, SurveyListener
    from muster.client.ros.team_link import TeamLink, team_environment
    from muster.ros.base.conversions import explanation_from_msg

    with TeamLink(team_environment()) as link:
        inquiry, heard = Inquiry(link.session.node, subject), SurveyListener(link.session.node)
        link.session.spin_until(
            lambda: ('robot' in kinds and subject in heard.survey.health) or inquiry.is_over(),
            timeout,
        )
        answer = inquiry.answer
        if 'robot' in kinds and subject in heard.survey.health:
            _show_robot(subject, heard.survey.health[subject], as_json)
        elif 'task' in kinds and answer is not None and answer.found:
            _show_task(
                explanation_from_msg(answer.explanation),
                answer.answered_by,
                answer.is_leader,
                as_json,
            )
        elif 'squad' in kinds and link.session.spin_until(
            lambda: _has_squad(heard.survey, subject), LISTEN_S
        ):
            link.session.spin_until(lambda: link.has_heard_all, link.statuses_due_s)
            _show_squad(subject, link.observer, heard.survey, as_json)
        elif answer is None:
            found = ', '.join(inquiry.robots) or 'none was found'
            raise NoTeamError(
                f'no robot has answered within {timeout:g} s ({found}); is the team running, and '
                'in this domain?'
            )
        else:
            behind = '' if answer.is_leader else f', as far as {answer.answered_by} knows'
            raise RefusedError(f'there is no task {subject!r}{behind}; {LISTS}')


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


def _show_robot(robot: str, health: Condition, as_json: bool) -> None:
    from muster.dashboard.health_tree import health_tree

    if as_json:
        print_json({'robot': robot, 'condition': health.summary, 'faults': health.faults})
    else:
        print_rich(health_tree(robot, health.summary, health.faults))


def _show_task(explanation: Explanation, answered_by: str, is_leader: bool, as_json: bool) -> None:
    from muster.cli.terminal.listing import explanation_fields
    from muster.dashboard.explanation_tables import explanation_tables

    if as_json:
        print_json(explanation_fields(explanation, answered_by, is_leader))
    else:
        print_rich(*explanation_tables(explanation))


def _show_squad(squad: str, heard: TeamObserver | Status, survey: Survey, as_json: bool) -> None:
    from muster.dashboard.squad_explanation import explain_squad, squad_parts
    from muster.dashboard.squads_table import squad_rows

    team = heard.team
    told = team.robots if team is not None else ()
    rows = {row.squad: row for row in squad_rows(told, survey.squads)}
    explained = explain_squad(rows[squad], told, heard.robots)
    if as_json:
        print_json(explained)
    else:
        print_rich(*squad_parts(explained))
