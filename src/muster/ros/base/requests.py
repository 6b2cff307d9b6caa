# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Between operators' requests and muster_msgs/TaskRequest, whose fields have several uses.

The message's type cannot change without disconnecting programs. So `task_id` also carries names,
times, alert codes and JSON, and `squad` carries stated times. Only this module knows that.
"""

from __future__ import annotations

import functools
import json
import operator
import typing
from collections.abc import Callable
from typing import Any

import msgspec
from muster_msgs import msg as ros

from muster.core.operations.table import OPERATIONS, operation_of
from muster.core.types import (
    UNREADABLE,
    Amend,
    AnswerHelp,
    ApplySite,
    Check,
    Confirm,
    Patch,
    Request,
    Schedule,
    SetSchedule,
    StartRollout,
    Submit,
)
from muster.ros.base.conversions import spec_from_msg, spec_to_msg
from muster.ros.base.same_names import text_to_msg
from muster.ros.base.spec_extras import Extras, Recurrence, Selection, split_extras

TIMES_MARK = 'times:'
"""Precedes the stated times of a request about a task, in its field `squad`."""


class Form:
    """A constant of muster_msgs/TaskRequest, and the message field for each request field."""

    def __init__(self, constant: str, /, **fields: str) -> None:
        self.constant = constant
        self.fields = fields


FORMS = {
    'submit': Form('SUBMIT'),
    'check': Form('CHECK', submit_id='task_id'),
    'replace_task': Form('AMEND', task_id='task_id'),
    'amend': Form('AMEND', task_id='task_id'),
    'cancel': Form('CANCEL', task_id='task_id'),
    'take_back': Form('TAKE_BACK', task_id='task_id'),
    'confirm': Form('CONFIRM', task_id='task_id'),
    'interrupt': Form('INTERRUPT', task_id='task_id'),
    'resume_task': Form('RESUME_TASK', task_id='task_id'),
    'set_schedule': Form('SET_SCHEDULE'),
    'remove_schedule': Form('REMOVE_SCHEDULE', name='task_id'),
    'pause': Form('PAUSE'),
    'resume': Form('RESUME'),
    'hold': Form('HOLD'),
    'evacuate': Form('EVACUATE'),
    'end_evacuation': Form('END_EVACUATION'),
    'set_time': Form('SET_TIME', to='task_id'),
    'note_delivery': Form('NOTE_DELIVERY', delivery='task_id'),
    'send_home': Form('SEND_HOME', robot='robot'),
    'call_back': Form('CALL_BACK', robot='robot'),
    'pause_robot': Form('PAUSE_ROBOT', robot='robot'),
    'resume_robot': Form('RESUME_ROBOT', robot='robot'),
    'leave': Form('LEAVE', robot='robot'),
    'pin': Form('PIN', name='robot', squad='squad'),
    'unpin': Form('UNPIN', name='robot', squad='squad'),
    'close_lane': Form('CLOSE_LANE', a='lane_from', b='lane_to'),
    'open_lane': Form('OPEN_LANE', a='lane_from', b='lane_to'),
    'clear_floor': Form('CLEAR_FLOOR', robot='robot'),
    'apply_site': Form('APPLY_SITE'),
    'acknowledge': Form('ACKNOWLEDGE', robot='robot', code='task_id'),
    **dict.fromkeys(
        (name for name, row in OPERATIONS.items() if row.request is AnswerHelp),
        Form('ANSWER_HELP', robot='robot', action='spec.kind', help_id='task_id'),
    ),
    **dict.fromkeys(
        ('pause_rollout', 'resume_rollout', 'promote_rollout', 'roll_back'),
        Form('ROLLOUT', ladder='task_id', action='spec.kind'),
    ),
    'start_rollout': Form('ROLLOUT', plan='spec.parameters'),
    **dict.fromkeys(
        ('freeze_learning', 'thaw_learning', 'reset_learning'), Form('LEARNING', action='task_id')
    ),
}
"""By operation. All others, and so every new one, travel as JSON under `TAGGED`."""
_BY_CONSTANT = {
    getattr(ros.TaskRequest, form.constant): name for name, form in reversed(FORMS.items())
}
"""The first operation of each constant."""
_JSON = msgspec.json.Encoder()


def request_from_msg(message: ros.TaskRequest) -> Request | str:
    """The request, or why it is none. Its contents are for the core to judge."""
    try:
        return _request_from_msg(message)
    except ValueError as error:
        return str(error)


def _request_from_msg(message: ros.TaskRequest) -> Request:
    extras = split_extras(message.spec.parameters)[1]
    fields: dict[str, Any] = {'request_id': message.request_id}
    if message.operation in (ros.TaskRequest.TAGGED, ros.TaskRequest.APPLY_SITE):
        kind: Any = Request if message.operation == ros.TaskRequest.TAGGED else ApplySite
        try:
            whole: Request = msgspec.convert(_field(message, 'task_id', dict) | fields, kind)
        except UNREADABLE as error:
            raise ValueError(f'task_id: must be the request as JSON: {error}') from None
        return whole
    name = _BY_CONSTANT.get(message.operation)
    if message.operation == ros.TaskRequest.AMEND and extras.patch is not None:
        name, fields = 'amend', fields | msgspec.structs.asdict(extras.patch)
    elif message.operation == ros.TaskRequest.ROLLOUT and message.spec.kind == 'start':
        name = 'start_rollout'
    if name is None:
        raise ValueError(
            f'operation: {message.operation}, but muster_msgs/TaskRequest has no such operation'
        )
    row, paths = OPERATIONS[name], FORMS[name].fields
    kinds = _types_of(row.request)
    fields |= row.fixed
    fields |= {one: _field(message, path, kinds[one]) for one, path in paths.items()}
    if 'spec' in kinds:
        fields['spec'] = spec_from_msg(message.spec)
    if 'times' in kinds and message.squad.startswith(TIMES_MARK):
        fields['times'] = message.squad.removeprefix(TIMES_MARK)
    if row.request is SetSchedule:
        when = msgspec.structs.asdict(extras.schedule or Recurrence())
        fields['schedule'] = Schedule(
            name=message.task_id, spec=spec_from_msg(message.spec), **when
        )
    return row.request(**fields)


_types_of: Callable[[Any], dict[str, Any]] = functools.cache(typing.get_type_hints)


def _field(message: ros.TaskRequest, path: str, kind: Any) -> Any:
    """Read a value from a text field: text and choices as they are, and all else as JSON."""
    text, choices = operator.attrgetter(path)(message), typing.get_args(kind)
    if kind is str or text in choices:
        return text
    if choices:
        raise ValueError(f'{path}: {text[:64]!r}, but must be one of {", ".join(choices)}')
    try:
        return float(text) if kind is float else msgspec.json.decode(text, type=kind)
    except (ValueError, *UNREADABLE) as error:
        wanted = 'a number of seconds' if kind is float else f'JSON: {error}'
        raise ValueError(f'{path}: {text[:64]!r}, but must be {wanted}') from None


def request_to_msg(request: Request) -> ros.TaskRequest:
    form = FORMS.get(operation_of(request).name)
    if isinstance(request, Confirm) and request != Confirm(request.request_id, request.task_id):
        form = None  # The constant's form has no fields for the step and its outcome.
    if isinstance(request, SetSchedule) and request.if_match:
        form = None  # Nor for a revision.
    message = ros.TaskRequest(request_id=text_to_msg(request.request_id))
    message.operation = getattr(ros.TaskRequest, form.constant) if form else ros.TaskRequest.TAGGED
    if form is None or isinstance(request, ApplySite):
        message.task_id = json.dumps(msgspec.to_builtins(request))
        return message
    if times := getattr(request, 'times', ''):
        message.squad = text_to_msg(TIMES_MARK + times)
    match request:
        case Submit(spec=spec) | Amend(spec=spec) | Check(spec=spec):
            message.spec = spec_to_msg(spec)
        case Patch(spec=spec):
            selection = Selection(request.fields, request.keeps_labels, request.if_match)
            message.spec = spec_to_msg(spec, Extras(patch=selection))
        case SetSchedule(schedule=one):
            when = msgspec.convert(one, Recurrence, from_attributes=True)
            message.task_id = text_to_msg(one.name)
            message.spec = spec_to_msg(one.spec, Extras(schedule=when))
        case StartRollout(plan=plan):
            message.task_id, message.spec.kind = text_to_msg(plan.ladder), 'start'
    for name, path in form.fields.items():
        value = getattr(request, name)
        text = _JSON.encode(value).decode() if isinstance(value, msgspec.Struct) else str(value)
        part, _, attribute = path.rpartition('.')
        setattr(getattr(message, part) if part else message, attribute, text_to_msg(text))
    return message
