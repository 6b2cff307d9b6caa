# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The team as rich tables: who does what, and what became of each task."""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping, Sequence
from typing import TYPE_CHECKING

from rich import box
from rich.table import Table
from rich.text import Text

from muster.core.coordinator.base.views import ResourceView, RobotSummary, RobotView, TeamView
from muster.core.ledger.task import Task, awaits_confirmation
from muster.core.missions import step_in_words
from muster.core.services.vehicles.types.messages import VehicleView
from muster.core.types import RobotId, Severity, Stop, TaskSpec, TaskState
from muster.dashboard.long_table import LongTable

if TYPE_CHECKING:
    from muster.client.team_state import TeamState
    from muster.invariants.record import Record

STATE_STYLES = {
    TaskState.PENDING: 'yellow',
    TaskState.AWARDED: 'cyan',
    TaskState.EXECUTING: 'bold blue',
    TaskState.DONE: 'green',
    TaskState.FAILED: 'bold red',
    TaskState.CANCELLED: 'magenta',
}
SEVERITY_STYLES = {
    Severity.DEBUG: 'dim',
    Severity.INFO: '',
    Severity.WARNING: 'yellow',
    Severity.ERROR: 'bold red',
}
BAR_CELLS = 10
TOLD_BY_LEADER = {
    'task_submitted',
    'task_amended',
    'task_taken_back',
    'task_cancelled',
    'tasks_traded',
    'lane_closed',
    'lane_opened',
    'floor_cleared',
    'time_stepped',
    'team_paused',
    'team_resumed',
    'robot_sent_home',
    'robot_called_back',
    'robot_paused',
    'robot_resumed',
    'evacuation_started',
    'evacuation_ended',
    'alert_acknowledged',
    'request_refused',
}
"""Events in which the robot that tells them is beside the point."""


def team_line(team: TeamView | None) -> Text:
    """Team, leader and the count of tasks by state, in one line."""
    if team is None:
        return Text('no leader is heard', style='yellow')
    line = Text.assemble(('team ', 'dim'), (team.team, 'bold'), ('   leader ', 'dim'))
    line.append(team.leader or 'none', style='bold green' if team.leader else 'bold red')
    line.append(f'   term {team.term}   log {team.commit_index}   ', style='dim')
    line.append(
        'quorum' if team.has_quorum else 'NO QUORUM', style='green' if team.has_quorum else 'red'
    )
    if team.pause:
        line.append(f'   PAUSED, {team.pause.name.lower()}', style='bold yellow')
    for state, count in zip(TaskState, _counts(team), strict=True):
        line.append(f'   {state.name.lower()} ', style='dim')
        line.append(str(count), style=STATE_STYLES[state] if count else 'dim')
    return line


def robots_table(state: TeamState) -> Table:
    """Each robot by its own word, and by its leader's where the robot is silent."""
    table = Table(box=box.SIMPLE_HEAD, pad_edge=False, expand=False)
    for heading in (
        'robot',
        'role',
        'authority',
        'battery',
        'fit',
        'task',
        'doing',
        'progress',
        'next',
    ):
        is_number = heading in ('authority', 'battery')
        table.add_column(heading, justify='right' if is_number else 'left')
    specs, team = {task.id: task.spec for task in state.tasks}, state.team
    summaries, robots = state.current_members, state.current_robots
    for name in sorted({*(one.robot for one in (team.robots if team else ())), *state.robots}):
        table.add_row(
            *_robot_row(
                name, team if state.is_led else None, summaries.get(name), robots.get(name), specs
            )
        )
    return table


def vehicles_tables(vehicles: Sequence[VehicleView]) -> list[Table]:
    """The table of a team's vehicles, or nothing if it has none."""
    headings = ('vehicle', 'control', 'speaker', 'battery', 'fit', 'task', 'doing', 'errors')
    table = Table(*headings, box=box.SIMPLE_HEAD, pad_edge=False, expand=False)
    for one in vehicles:
        trouble = vehicle_trouble(one)
        table.add_row(
            Text(one.name),
            Text('commanded' if one.is_commanded else 'watched'),
            Text(one.speaker),
            Text('' if one.battery is None else f'{one.battery:.0%}', justify='right'),
            Text(trouble or 'yes', style='bold red' if trouble else ''),
            Text(one.task_id),
            Text(one.activity),
            Text('; '.join(one.errors)),
        )
    return [table] if vehicles else []


def vehicle_trouble(view: VehicleView) -> str:
    """Why a vehicle needs attention; empty if it does not."""
    if not view.is_heard:
        return 'not heard' if view.speaker else 'no member reaches the broker'
    return view.unfit_reason if view.is_commanded else ''


def tasks_table(
    tasks: Iterable[Task], now: float, *, with_reason: bool = True, is_cut: bool = False
) -> Table:
    """Each task of the ledger at node time `now`, in the order of submission.

    With `is_cut` a row is one line, whatever its reason.
    """
    table = LongTable()
    for heading in ('task', 'what', 'state', 'robot'):
        table.add_column(heading, no_wrap=True)
    for heading in ('attempt', 'waited', 'took'):
        table.add_column(heading, justify='right')
    if with_reason:
        table.add_column('why', no_wrap=is_cut, overflow='ellipsis' if is_cut else 'fold')
    for task in tasks:
        row = [
            Text(task.id),
            Text(what(task.spec)),
            Text(task.state.name.lower(), style=STATE_STYLES[task.state]),
            Text(', '.join(task.crew) or task.robot),
            Text(str(task.attempt or '')),
            Text(waited(task, now)),
            Text(took(task, now)),
        ]
        if with_reason:
            row.append(Text(why(task), style='dim'))
        table.add_row(*row)
    return table


def event_line(record: Record, since: float = 0.0) -> Text:
    """One event in one line; its time counts from node time `since`."""
    style = SEVERITY_STYLES.get(Severity(min(record.severity, Severity.ERROR)), '')
    line = Text.assemble((f'{record.at - since:7.1f} s  ', 'dim'))
    headline = str(record.data.get('failure') or record.kind).replace('_', ' ')
    line.append(headline, style=style or 'bold')
    teller = '' if record.kind in TOLD_BY_LEADER else record.robot
    about = [
        record.task_id,
        record.subject or teller,
        f'attempt {record.attempt}' if record.attempt > 1 else '',
        said_of(record),
    ]
    line.append('  ' + '  '.join(part for part in about if part), style=style)
    return line


def said_of(record: Record) -> str:
    """What there is to say of an event, and who asked for it."""
    by = record.data.get('by')
    return '  '.join(part for part in (record.detail, f'by {by}' if by else '') if part)


def what(spec: TaskSpec) -> str:
    """A task in a few words: `carry_parcel pick_north > station_1`."""
    if spec.steps:
        kinds = [step.kind for step in spec.steps]
        return f'{spec.kind} {" > ".join(kinds[:5])}{" > ..." if kinds[5:] else ""}'
    return f'{spec.kind} {" > ".join(map(stop_name, spec.stops))}'.rstrip()


def stop_name(stop: Stop) -> str:
    return stop.place or f'({stop.pose.x:g}, {stop.pose.y:g})'


def waited(task: Task, now: float) -> str:
    """From submission to the start of the attempt that counts, or until now."""
    started = task.work_began_at
    return _seconds((started or task.ended_at or now) - task.submitted_at)


def took(task: Task, now: float) -> str:
    """From the start of the attempt that counts to its end, or until now."""
    started = task.work_began_at
    return _seconds((task.ended_at or now) - started) if started else ''


def why(task: Task) -> str:
    """Why this robot; for tasks that nobody has or that went wrong, what happened last."""
    if task.trouble and task.is_held:
        return f'is being stopped: {task.trouble}'
    if task.is_interrupted and not task.state.is_final:
        return 'interrupted; see `muster interrupt --resume`'
    if task.state is TaskState.EXECUTING and task.progress is not None:
        waits = ': waits for `muster confirm`' if awaits_confirmation(task) else ''
        return step_in_words(task.spec.steps, task.progress.step) + waits
    if task.state in (TaskState.PENDING, TaskState.FAILED, TaskState.CANCELLED):
        return task.detail or task.award_reason
    return task.award_reason


def bar(share: float) -> str:
    """A share from 0 to 1 as a short bar."""
    full = round(min(max(share, 0.0), 1.0) * BAR_CELLS)
    return '█' * full + '░' * (BAR_CELLS - full)


def _counts(team: TeamView) -> tuple[int, ...]:
    return (
        team.tasks_pending,
        team.tasks_awarded,
        team.tasks_executing,
        team.tasks_done,
        team.tasks_failed,
        team.tasks_cancelled,
    )


def _robot_row(
    name: RobotId,
    team: TeamView | None,
    summary: RobotSummary | None,
    view: RobotView | None,
    specs: Mapping[str, TaskSpec],
) -> list[Text]:
    if summary is None and view is None:
        return [Text(name, style='bold red'), Text(), Text(), Text(), Text('not heard')]
    if summary is not None and not summary.is_alive:
        silent = Text(f'silent for {summary.silent_s:.0f} s')
        authority = Text() if view is None else _authority(view.lease_remaining_s)
        gone = Text('gone', style='bold red')
        return [Text(name, style='bold red'), gone, authority, Text(), silent]
    is_leader = team is not None and team.leader == name
    role = Text('leader', style='bold green') if is_leader else Text('follower', style='dim')
    if any(one is not None and one.is_witness for one in (summary, view)):
        return [Text(name, style='bold'), role, Text(), Text(), Text('witness', style='dim')]
    if view is None:
        assert summary is not None
        return [
            Text(name, style='bold'),
            role,
            Text(),
            _battery(summary.battery),
            _fitness(summary.is_fit, summary.unfit_reason),
            Text(summary.task_id),
            Text(),
            Text(),
            Text(f'{summary.queued} queued' if summary.queued else ''),
        ]
    doing = view.activity or (what(specs[view.task_id]) if view.task_id in specs else '')
    is_sent_home = summary is not None and summary.is_sent_home
    idle = 'sent home' if is_sent_home else 'idle'
    return [
        Text(name, style='bold'),
        role,
        _authority(view.lease_remaining_s),
        _battery(view.battery),
        _fitness(view.is_fit, view.unfit_reason),
        Text(view.task_id),
        Text(doing if view.task_id else idle, style='' if view.task_id else 'dim'),
        Text(bar(view.progress) if view.task_id else '', style='blue'),
        Text(', '.join(view.schedule), style='dim'),
    ]


def _authority(remaining_s: float) -> Text:
    """How long the robot may go on with exclusive work if it hears from no leader again."""
    if not remaining_s:
        return Text('holds', style='bold red')
    return Text(f'{remaining_s:.1f} s', style='yellow' if remaining_s < 2.0 else 'green')


def _battery(share: float) -> Text:
    if math.isnan(share):
        return Text('unknown', style='dim')
    style = 'red' if share < 0.15 else 'yellow' if share < 0.3 else 'green'
    return Text(f'{share:.1%}', style=style)


def _fitness(is_fit: bool, reason: str) -> Text:
    return Text('yes', style='green') if is_fit else Text(reason or 'no', style='bold red')


def _seconds(duration: float) -> str:
    return f'{max(duration, 0.0):.1f} s'


def resources_table(resources: Iterable[ResourceView]) -> Table:
    """Each resource with whoever has it and those that wait."""
    table = Table(box=box.SIMPLE_HEAD, pad_edge=False, expand=False)
    for heading in ('kind', 'name', 'holder', 'task', 'waiting'):
        table.add_column(heading)
    for one in resources:
        table.add_row(
            Text(one.kind, style='dim'),
            Text(one.name, style='bold'),
            Text(one.user or 'free', style='green' if one.user else 'dim'),
            Text(one.task_id),
            Text(', '.join(one.waiting), style='yellow'),
        )
    return table
