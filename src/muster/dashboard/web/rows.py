# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots, tasks, members of groups and events as rows of the page's document.

Numbers are rounded to what can be seen, so that a row changes only when the page does.
"""

from __future__ import annotations

import math
from typing import Any

import msgspec

from muster.client.freshness import Freshness
from muster.client.incidents import Incident
from muster.client.team_state import TeamState
from muster.client.transport import Alert
from muster.core.coordinator.base.views import (
    Controls,
    GroupView,
    RobotSummary,
    Role,
    TeamView,
)
from muster.core.ledger.missions import awaits_confirmation, steps_done
from muster.core.ledger.task import Task
from muster.core.loads import DROP, HANDLING, PICK, named_load
from muster.core.patches import revision_of, revision_of_schedule
from muster.core.services.vehicles.types.messages import VehicleView
from muster.core.stations import steps_of
from muster.core.task_fields import TaskField
from muster.core.types import (
    Pose2D,
    SavedJob,
    ScheduleStatus,
    Severity,
    Step,
    Stop,
    TaskSpec,
    asked_by,
    person_of,
)
from muster.core.waits import Wait
from muster.dashboard.banners import Banner
from muster.dashboard.condition import condition
from muster.dashboard.tables import TOLD_BY_LEADER, said_of, vehicle_trouble, why
from muster.dashboard.web.merge_patch import Document
from muster.invariants.record import ALERT_CLEARED, ALERT_RAISED, Record
from muster.ros.base.diagnostics import judge

_OF_HELP = ('id', 'robot', 'task_id', 'cause', 'reason', 'step', 'asked_at', 'helper')
_OF_INCIDENT = (
    *('id', 'title', 'priority', 'subject', 'subject_kind', 'place', 'since', 'next_step'),
    *('view_of', 'is_acknowledged', 'is_stale'),
)
_OF_SETTING = ('name', 'key', 'kind', 'help', 'unit', 'least', 'most', 'refers_to', 'amending')
_ALERT_SEVERITY = (Severity.INFO, Severity.WARNING, Severity.ERROR)
"""By the level of the alert."""


def team_row(team: TeamView, freshness: Freshness) -> Document:
    """The team by its leader's last word."""
    return {
        'name': team.team,
        'leader': team.leader,
        'term': team.term,
        'commit': team.commit_index,
        'has_quorum': team.has_quorum,
        'pause': team.pause.name,
        'silent_s': _stale_s(freshness),
    }


def _stale_s(freshness: Freshness) -> int:
    return 0 if freshness.is_current else int(freshness.age_s or 0)


def alert_row(alert: Alert) -> Document:
    """An open alert."""
    return {
        'since': round(alert.since, 1),
        'severity': _ALERT_SEVERITY[min(alert.level, 2)].name,
        'kind': alert.code,
        'robot': alert.robot,
        'subject': alert.subject,
        'subject_kind': alert.subject_kind,
        'detail': alert.text,
        'remedies': [*msgspec.to_builtins(alert.remedies)],
        'seen_by': (alert.acknowledged_by or 'somebody') if alert.is_acknowledged else '',
        **({'where': [alert.where.x, alert.where.y, alert.where.level]} if alert.where else {}),
    }


def banner_row(banner: Banner) -> Document:
    """A banner, without what is not known."""
    fields = msgspec.json.decode(msgspec.json.encode(banner))
    return {name: value for name, value in fields.items() if value is not None}


def incident_row(incident: Incident) -> Document:
    """An incident, with the ids of its alerts."""
    return {
        **{name: getattr(incident, name) for name in _OF_INCIDENT},
        'remedies': [*msgspec.to_builtins(incident.remedies)],
        'alerts': [one.id for one in incident.alerts],
    }


def controls_row(controls: Controls) -> Document:
    """What operators have set."""
    ordered = controls.sequences
    ends = {'|'.join(one.lane): round(one.opens_at, 1) for one in controls.closure_ends}
    return {
        'is_evacuating': controls.is_evacuating,
        **({'is_shut_down': True} if controls.is_shut_down else {}),
        **(
            {'demand': msgspec.json.decode(msgspec.json.encode(controls.demand))}
            if controls.demand
            else {}
        ),
        'paused': list(controls.paused),
        **({'closure_ends': ends} if ends else {}),
        **({'in_order': list(controls.in_order)} if controls.in_order else {}),
        **({'sequences': {k: list(x) for k, x in ordered.items()}} if ordered else {}),
        'help': [{name: getattr(one, name) for name in _OF_HELP} for one in controls.help],
        'sites': [
            {'version': one.number, 'name': one.file.name, 'by': one.by, 'at': one.at}
            for one in (controls.sites.versions if controls.sites is not None else ())
        ],
    }


def robot_row(state: TeamState, name: str, summary: RobotSummary | None) -> Document:
    """One robot by its own last word, and by its leader's. Its mode comes from current ones."""
    view, is_heard = state.robots.get(name), state.hears(name)
    mode, reason = condition(summary if state.is_led else None, view if is_heard else None)
    row: Document = {'mode': mode, 'reason': reason}
    if summary is not None:
        row |= {
            'squad': summary.squad,
            **_charge(summary.battery),
            'task': summary.task_id,
            'lost_s': 0 if summary.is_alive or not state.is_led else int(summary.silent_s),
            'is_sent_home': summary.is_sent_home,
        }
    unheard = {'unheard_s': _stale_s(state.report(name))}
    if view is not None and view.is_witness:
        row |= {'squad': view.squad, 'task': '', **unheard}
    elif view is not None:
        row |= {
            'squad': view.squad,
            **_position(view.pose),
            **_charge(view.battery),
            'task': view.task_id,
            'activity': view.activity if is_heard else '',
            **_wait(view.wait if is_heard else None),
            'progress': round(view.progress, 2),
            'queue': [one for one in view.schedule if one != view.task_id],
            'is_stopped': state.reports_stop(name),
            'speed': round(view.speed_factor, 2),
            'capabilities': list(view.capabilities),
            'lacks': list(view.lost_capabilities),
            **unheard,
        }
    return row


def vehicle_row(view: VehicleView) -> Document:
    """One vehicle, with the fields of a robot's row where it has them."""
    reason = vehicle_trouble(view)
    return {
        'mode': 'lost' if not view.is_heard else 'unfit' if reason else 'well',
        'reason': reason,
        'squad': '',
        **(_position(view.pose) if view.pose is not None else {}),
        **(_charge(view.battery) if view.battery is not None else {}),
        'task': view.task_id,
        'activity': view.activity,
        **_wait(view.wait),
        'is_stopped': view.is_stopped,
        'is_watched': not view.is_commanded,
        'radius': view.radius_m,
        'base': [point_of(node) for node in view.base],
        'horizon': [point_of(node) for node in view.horizon],
        'speaker': view.speaker,
        'errors': list(view.errors),
    }


def _wait(wait: Wait | None) -> Document:
    return {'wait': wait_row(wait)} if wait else {}


def wait_row(wait: Wait) -> Document:
    """Why a robot or a task waits."""
    by = {'by': wait.blocked_by} if wait.blocked_by else {}
    return {'kind': wait.kind.value, 'words': wait.words, **by}


def _position(pose: Pose2D) -> Document:
    level = {'level': pose.level} if pose.level else {}
    return {'x': round(pose.x, 2), 'y': round(pose.y, 2), 'yaw': round(pose.yaw, 2), **level}


def member_row(robot: str, group: GroupView) -> Document:
    """A robot's share in one consensus group."""
    level, says = judge(group)
    row: Document = {
        'group': group.group,
        'robot': robot,
        'role': group.role.name,
        'term': group.term,
        'leader': group.leader,
        'commit': group.commit_index,
        'applied': group.applied_index,
        'level': int(level),
        'says': says,
        'elections': group.elections_stood,
        'disk_bytes': group.disk.size_bytes,
    }
    times = {'sync_ms': group.disk.sync_p99_s}
    if group.role is Role.LEADER:
        times |= {'commit_ms': group.commit_p50_s, 'slowest_ms': group.commit_p99_s}
    row |= {name: round(1000 * s, 1) for name, s in times.items() if not math.isnan(s)}
    return row


def task_row(task: Task) -> Document:
    """A task of the ledger; what is empty, 0 or false is left out."""
    spec = task.spec
    told: Document = {
        'crew': list(task.crew) or ([task.robot] if task.robot else []),
        'attempt': task.attempt,
        'why': why(task),
        'earliest': spec.earliest_start_s,
        'deadline': spec.deadline_s,
        'is_soft': spec.deadline_is_soft,
        'robots_needed': spec.robots_needed if spec.robots_needed > 1 else 0,
        'after': list(spec.predecessors),
        'is_critical': spec.is_critical,
        'backup': task.backup,
        'failures': task.failures,
        'requester': _giver(task),
        'changes': task.amended is not None,
        'labels': [f'{name}={value}' for name, value in spec.labels.items()],
        'for_robot': spec.robot,
        'delivery': _delivery(task),
        'steps': [*map(_step, spec.steps)],
        'step': steps_done(task),
        'awaits_confirmation': awaits_confirmation(task),
        'is_interrupted': task.is_interrupted and not task.state.is_final,
        'awarded': round(task.awarded_at, 1),
        'started': round(task.work_began_at, 1),
        'ended': round(task.ended_at, 1),
    }
    return {
        'kind': spec.kind,
        'stops': [_stop(stop) for stop in spec.stops],
        'state': task.state.name,
        'priority': spec.priority,
        'submitted': round(task.submitted_at, 1),
        **{name: value for name, value in told.items() if value},
    }


def _delivery(task: Task) -> Document:
    """The loads that a task names, and its first source and last destination."""
    moves = [one for one in steps_of(task.spec) if one.kind in HANDLING and one.stops]
    if not moves or moves[0].kind == DROP or moves[-1].kind == PICK:
        return {}
    names = dict.fromkeys(filter(None, (named_load(one.parameters) for one in moves)))
    return {'loads': [*names], 'stops': [_stop(moves[0].stops[0]), _stop(moves[-1].stops[-1])]}


def setting_row(setting: TaskField) -> Document:
    """What a form needs of one setting of a task."""
    initial = msgspec.to_builtins(setting.default)
    return {name: getattr(setting, name) for name in _OF_SETTING} | {'initial': initial}


def schedule_row(status: ScheduleStatus) -> Document:
    """A recurring task."""
    schedule = status.schedule
    return {
        'name': schedule.name,
        **_work(schedule.spec),
        'every_s': schedule.every_s,
        'whenever': schedule.whenever,
        'after_success_s': schedule.after_success_s,
        'due_by': round(status.due_by, 1),
        'cron': schedule.cron,
        'time_zone': schedule.time_zone,
        'next': round(status.next_at, 1),
        'last_task': status.last_task,
        'made': status.tasks_made,
        'schedule': msgspec.json.encode(schedule).decode(),
        'revision': revision_of_schedule(schedule),
    }


def job_row(job: SavedJob) -> Document:
    """A saved job. Its specification is text, because a merge patch cannot carry a null."""
    spec = msgspec.json.encode(job.spec).decode()
    return {'name': job.name, **_work(job.spec), 'spec': spec, 'revision': revision_of(job.spec)}


def _step(step: Step) -> Document:
    stops = [step.station] if step.command else [*map(_stop, step.stops)]
    notes = {'name': step.name or step.command, 'status': step.status}
    return {'kind': step.kind, 'stops': stops} | {key: one for key, one in notes.items() if one}


def _work(spec: TaskSpec) -> Document:
    stops = spec.stops or [stop for step in spec.steps for stop in step.stops]
    return {'kind': spec.kind, 'stops': [one.group or _stop(one) for one in stops]}


def _giver(task: Task) -> str:
    """The person behind a task. Commands and old pages put their own name into `requester`."""
    named = task.spec.requester
    is_program = named in ('', 'dashboard') or named.startswith('muster ')
    return person_of(task.request_id) if is_program and asked_by(task.request_id) else named


def _stop(stop: Stop) -> Any:
    """The name of a place, or [x, y]."""
    return stop.place or point_of(stop.pose)


def point_of(pose: Pose2D) -> list[Any]:
    """[x, y], and the level if the pose names one."""
    return [round(pose.x, 2), round(pose.y, 2), *filter(None, (pose.level,))]


def event_row(record: Record) -> Document:
    """Something that happened, or an alert that came or went."""
    is_alert = record.kind in (ALERT_RAISED, ALERT_CLEARED)
    severity = record.severity
    if record.kind == ALERT_RAISED:
        severity = _ALERT_SEVERITY[min(int(record.data['level']), 2)]
    headline = record.data['code'] if is_alert else record.data.get('failure') or record.kind
    told: Document = {
        'task': record.task_id,
        'robot': record.subject or ('' if record.kind in TOLD_BY_LEADER else record.robot),
        'attempt': record.attempt if record.attempt > 1 else 0,
        'detail': f'ended: {record.detail}' if record.kind == ALERT_CLEARED else said_of(record),
    }
    return {
        'at': round(record.at, 1),
        'severity': Severity(min(severity, Severity.ERROR)).name,
        'kind': str(headline),
        **{name: value for name, value in told.items() if value},
    }


def _charge(share: float) -> Document:
    return {} if math.isnan(share) else {'battery': round(share, 3)}
