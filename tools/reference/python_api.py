# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The Python client and the skill interface, from their signatures and docstrings.

griffe reads the source without importing it, so it also finds the docstrings of fields.
"""

from __future__ import annotations

import functools
import re
from collections.abc import Iterator
from pathlib import Path

import griffe

from muster.client.models import WorkOptions
from muster.core.task_fields import FIELDS
from reference.interfaces import PACKAGE, read_interface

SOURCE = Path(__file__).resolve().parents[2] / 'src'
WIDTH = 90
"""Of a signature on one line."""

CLIENT = {
    'Clients': (
        'client.blocking.Client',
        'client.asynchronous.AsyncClient',
        'client.blocking.TaskHandle',
    ),
    'Arguments': ('client.models.WorkOptions', 'client.models.StepModel'),
    'Results': (
        'core.ledger.task.Task',
        'core.types.TaskResult',
        'core.types.Response',
        'core.coordinator.status.explanation.Explanation',
        'core.ledger.history.Event',
        'client.transport.EventPage',
        'client.transport.Status',
        'core.coordinator.base.views.TeamView',
        'core.coordinator.base.views.RobotView',
        'core.services.vehicles.types.messages.VehicleView',
        'client.transport.Alert',
        'client.incidents.Incident',
        'core.stations.StationStatus',
        'core.ledger.loads.table.LoadRecord',
        'core.types.ScheduleStatus',
        'core.types.SavedJob',
        'runtime.site_listing.PlaceRecord',
        'runtime.site_listing.SkillRecord',
        'core.shift.account.ShiftAccount',
        'core.shift.account.Spent',
        'core.shift.account.LateTask',
        'core.shift.account.Limit',
        'core.shift.account.HelpFigures',
        'client.transport.Closure',
        'client.sites.SiteRecord',
        'client.sites.SiteChange',
        'client.transport.StopReport',
        'core.types.HelpRequest',
        'client.transport.DriveState',
        'client.transport.CameraPicture',
    ),
}
SKILL_INTERFACE = {
    'Skills': (
        'execution.skills.Skill',
        'execution.skills.BackgroundSkill',
        'execution.skill_parameters.Parameter',
    ),
    'Inputs': (
        'core.types.TaskSpec',
        'core.types.Stop',
        'core.types.Pose2D',
        'execution.skills.BodyView',
        'execution.skills.Sight',
        'execution.skills.SharedLoad',
        'core.floor.messages.Carrying',
    ),
    'Outputs': ('execution.skills.SkillStep', 'execution.skills.Twist2D', 'core.types.Outcome'),
    'Walking': (
        'skills.navigation.Navigator',
        'execution.piloted.PilotedGoTo',
        'execution.piloted.Pilot',
        'execution.piloted.Journey',
        'execution.piloted.Leg',
        'execution.piloted.Getting',
    ),
    'Policies': ('skills.policy.player.PolicyPlayer', 'execution.policy_link.JointCommand'),
}
VIRTUAL_TEAM = {'The class': ('testing.team.VirtualTeam', 'testing.team.TrueLoad')}
FIELDS_ONLY = {'WorkOptions', 'StepModel', 'Task', 'TaskResult', 'TaskSpec', 'Stop', 'Parameter'}
"""Their methods are for muster's own use."""
MESSAGES = {
    'Task': 'msg/Task.msg',
    'Stop': 'msg/Stop.msg',
    'Response': 'msg/TaskResponse.msg',
    'Outcome': 'action/ExecuteTask.action',
}
"""ROS interfaces whose comments describe the fields that have no docstring."""
SUMMARY_ONLY = {'Client'}
"""Its methods are those of `AsyncClient`."""


def describe_client() -> str:
    """The clients, what they take and return, and their errors."""
    errors = [
        f'| `{one.name}` | {", ".join(f"`{base}`" for base in one.bases)} | {_cell(_text(one))} |'
        for one in map(_package()['client.errors'].classes.get, _package()['client'].exports)
        if one is not None
    ]
    table = '\n'.join(['| error | base classes | meaning |', '|---|---|---|', *errors])
    return '\n\n'.join([*_sections(CLIENT), '## Errors', table])


def describe_skill_interface() -> str:
    """What a skill implements, receives and returns."""
    return '\n\n'.join(_sections(SKILL_INTERFACE))


def describe_virtual_team() -> str:
    """The team that a test runs in virtual time."""
    return '\n\n'.join(_sections(VIRTUAL_TEAM))


@functools.cache
def _package() -> griffe.Module:
    return griffe.load('muster', search_paths=[SOURCE], allow_inspection=False)


def _sections(sections: dict[str, tuple[str, ...]]) -> Iterator[str]:
    for title, paths in sections.items():
        yield f'## {title}'
        for path in paths:
            yield from filter(None, _class(_package()[path]))


def _class(one: griffe.Class) -> Iterator[str]:
    yield f'### {one.name}'
    yield f'Defined in `{one.module.path}`.'
    constructor = one.functions.get('__init__')
    is_data = 'dataclass' in one.labels
    if constructor and not is_data:
        yield _signature(one.name, constructor)
    yield _text(one)
    if one.name in SUMMARY_ONLY:
        return
    holder = _package()['client.typed_fields.WorkFields'] if one.name == 'WorkOptions' else one
    public = [member for name, member in holder.members.items() if not name.startswith('_')]
    if one.name in FIELDS_ONLY:
        public = [member for member in public if 'property' not in member.labels]
    fields = [member for member in public if member.is_attribute]
    if one.name == 'Task':  # The fields that the message lacks are the ledger's bookkeeping.
        shown = {*_comments(one), 'progress', 'is_interrupted'}
        fields = [field for field in fields if field.name in shown]
    elif constructor and not is_data:
        fields = [field for field in fields if field.docstring]
    if any('Enum' in str(base) for base in one.bases):
        rows = [f'| `{field.name}` | {_meaning(field)} |' for field in fields]
        yield '\n'.join(['| value | meaning |', '|---|---|', *rows])
    elif fields:
        rows = [_row(field, has_default=is_data or not constructor) for field in fields]
        yield '\n'.join(['| field | type | default | meaning |', '|---|---|---|---|', *rows])
    for member in public:
        if member.is_function and one.name not in FIELDS_ONLY:
            yield f'#### {one.name}.{member.name}'
            yield _signature(member.name, member)
            yield _text(member)


def _row(field: griffe.Attribute, has_default: bool) -> str:
    # The limits in `Annotated[...]` are in the OpenAPI document.
    kind = re.sub(
        r'Annotated\[(.+?), (?:Asked|Field|\w+Validator)\(.*\)\]',
        r'\1',
        str(field.annotation or ''),
    )
    default = str(field.value) if has_default and field.value is not None else ''
    default = re.sub(r'^(?:\w+\.)?field\(default=(.*)\)$', r'\1', default)
    default = re.sub(r'^(?:\w+\.)?field\(default_factory=(.*)\)$', r'\1()', default)
    default = default.replace('_NO_YAW', '0.0').replace('str()', "''")
    cells = (_code(field.name), _code(kind), _code(default), _meaning(field))
    return f'| {" | ".join(cells)} |'


def _meaning(field: griffe.Attribute) -> str:
    comment = _comments(field.parent).get(field.name, '')
    return _cell(_text(field) or comment[:1].upper() + comment[1:])


def _comments(one: griffe.Class) -> dict[str, str]:
    if one.name == 'TaskSpec':
        return {x.name: f'[{x.unit}] {x.help}'.removeprefix('[] ') for x in FIELDS.values()}
    if one.name == 'WorkFields':
        return {key: field.description or '' for key, field in WorkOptions.model_fields.items()}
    if one.name not in MESSAGES:
        return {}
    sections = read_interface(PACKAGE / MESSAGES[one.name]).sections
    return {
        field.name.replace('_at_s', '_at'): field.comment for part in sections for field in part
    }


def _signature(name: str, function: griffe.Function) -> str:
    parts: list[str] = []
    for one in list(function.parameters)[1:]:
        is_first_keyword = one.kind is griffe.ParameterKind.keyword_only and not any(
            part.startswith('*') for part in parts
        )
        if is_first_keyword:
            parts.append('*')
        stars = {'var_positional': '*', 'var_keyword': '**'}.get(one.kind.name, '')
        kind = f': {one.annotation}' if one.annotation else ''
        default = f' = {one.default}' if one.default is not None and not stars else ''
        parts.append(f'{stars}{one.name}{kind}{default}')
    start = f'async {name}' if 'async' in function.labels else name
    end = f' -> {function.returns}' if function.name != '__init__' else ''
    text = f'{start}({", ".join(parts)}){end}'
    if len(text) > WIDTH:
        text = '\n'.join([f'{start}(', *(f'    {part},' for part in parts), f'){end}'])
    return f'```text\n{text}\n```'


def _text(one: griffe.Object) -> str:
    """A docstring as Markdown. Its sections in the style of numpy become lists."""
    paragraphs = re.split(r'\n\s*\n', one.docstring.value) if one.docstring else []
    return '\n\n'.join(map(_paragraph, paragraphs))


def _paragraph(text: str) -> str:
    title, rule, body = [*text.split('\n', 2), '', ''][:3]
    if set(rule) != {'-'}:
        return ' '.join(text.split())
    entries = (re.split(r' : |\n', entry, maxsplit=1) for entry in re.split(r'\n(?=\S)', body))
    items = [f'- `{name}`: {" ".join(" ".join(rest).split())}' for name, *rest in entries]
    return '\n'.join([f'{title}:', '', *items])


def _code(text: str) -> str:
    # A bar would end the cell, and an escaped one is not unescaped in code on every renderer.
    return ' or '.join(f'`{part}`' for part in text.split(' | ')) if text else ''


def _cell(text: str) -> str:
    return ' '.join(text.split()).replace('|', '\\|')
